// Generated from http/openapi.yaml, which describes each field. Do not edit.
export {};

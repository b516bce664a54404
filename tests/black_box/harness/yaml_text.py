"""Reads YAML with Debian's python3-yaml, which only Debian's Python can import."""

import json
import subprocess

TO_JSON = """import json, sys, yaml
json.dump(yaml.load(sys.stdin, yaml.CSafeLoader), sys.stdout, default=str)"""


def parse_yaml(text):
    """Keys and dates become strings, as in JSON."""
    command = ["/usr/bin/python3", "-X", "utf8", "-c", TO_JSON]
    return json.loads(subprocess.check_output(command, input=text.encode()))

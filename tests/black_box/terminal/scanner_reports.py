"""Reports in the layouts of secret scanners, with made-up findings. Each takes the secrets."""

import hashlib
import json
import math


def redacted(_):
    return "REDACTED"


def half_redacted(secret):
    return secret[: len(secret) // 2] + "..."


def starred(secret):
    return "*" * len(secret)


def starred_middle(secret):
    kept = math.ceil(len(secret) / 6)
    return secret[:kept] + starred(secret[kept:-kept]) + secret[-kept:]


def left_out(_):
    return ""


def gitleaks_finding(secret):
    return {
        "RuleID": "shop-key",
        "Match": f"KEY={secret}",
        "Secret": secret,
        "Message": "wip...",
        "Tags": ["production-key"],
    }


def gitleaks_json(secrets):
    return json.dumps([gitleaks_finding(secret) for secret in secrets], indent=1)


def gitleaks_csv(secrets):
    rows = (f'shop-key,,"a,b.env",,{one},KEY={one},"wip...\nmore",\n' for one in secrets)
    return "RuleID,Commit,File,SymlinkFile,Secret,Match,Message,Tags\n" + "".join(rows)


def gitleaks_junit(secrets):
    texts = (json.dumps(gitleaks_finding(one), indent="\t") for one in secrets)
    escaped = (text.replace('"', "&#34;").replace("\n", "&#xA;") for text in texts)
    cases = "".join(f"<testcase>\n<failure>{text}</failure>\n</testcase>\n" for text in escaped)
    return f'<?xml version="1.0"?>\n<testsuites>\n<testsuite>\n{cases}</testsuite>\n</testsuites>'


def gitleaks_text(secrets):
    found = "".join(f"Secret:      \x1b[1;3m{one}\x1b[0m\nRuleID:      shop\n\n" for one in secrets)
    return found + (f"WRN leaks found: {len(secrets)}" if secrets else "INF no leaks found")


def sarif(secrets):
    places = ({"physicalLocation": {"region": {"snippet": {"text": one}}}} for one in secrets)
    results = [{"ruleId": "shop-key", "locations": [place]} for place in places]
    driver = {"rules": [{"id": "shop-key", "help": {"text": "hr_live_[0-9A-Za-z]{8}_.* or ..."}}]}
    return json.dumps({"runs": [{"tool": {"driver": driver}, "results": results}]}, indent=1)


def ggshield_json(secrets):
    incidents = [{"occurrences": [{"match": one, "type": "apikey"}]} for one in secrets]
    files = [{"filename": ".env", "incidents": incidents}]
    return json.dumps({"entities_with_incidents": files, "total_incidents": len(secrets)})


def ggshield_text(secrets):
    found = (f">> Secret detected: Generic\n\n1 | KEY={one}\n   |__apikey__|\n" for one in secrets)
    return "".join(found) or "No secrets have been found\n"


def trufflehog(secrets):
    found = [{"DetectorName": "CustomRegex", "Raw": one, "Redacted": "h..."} for one in secrets]
    return "\n".join(map(json.dumps, [*found, {"msg": "finished", "verified_secrets": 0}]))


def trivy(secrets):
    found = [{"RuleID": "shop-key", "Match": f"KEY={one}"} for one in secrets]
    image = {"DiffIDs": ["sha256:" + "ab" * 32], "RepoTags": ["shop:latest"]}
    report = {"ArtifactName": "shop", "Metadata": image, "Results": [{"Secrets": found}]}
    return json.dumps(report, indent=2)


def gitlab(secrets, status="success"):
    found = [{"name": "Shop key", "raw_source_code_extract": one} for one in secrets]
    return json.dumps({"vulnerabilities": found, "scan": {"status": status}})


def detect_secrets(secrets):
    found = [{"hashed_secret": hashlib.sha1(one.encode()).hexdigest()} for one in secrets]
    return json.dumps({"plugins_used": [], "results": {".env": found}}, indent=2)


MASKS = {
    gitleaks_json: (redacted, half_redacted),
    gitleaks_csv: (redacted, half_redacted),
    gitleaks_junit: (redacted,),
    gitleaks_text: (redacted,),
    sarif: (half_redacted, left_out),
    ggshield_json: (starred_middle,),
    ggshield_text: (starred_middle,),
    trufflehog: (left_out,),
    trivy: (starred,),
    gitlab: (left_out,),
}

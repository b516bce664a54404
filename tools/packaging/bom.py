#!/usr/bin/env python3
"""Prints the bill of materials of a program, in CycloneDX 1.6, for `tools/package bom`.

Standard input lists Debian's libraries that the program loads. Ninja, esbuild and Go tell what is
compiled into it. A file of unknown origin is an error, so that the list is never silently short.
"""

import argparse
import collections
import datetime
import json
import os
import pathlib
import platform
import re
import subprocess
import sys
import tempfile
import urllib.parse
import uuid
from collections.abc import Iterable
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
COMPILED, LOADED, IMAGE = "compiled in", "loaded", "data in the image"
# One file from each package whose data `write_rootfs` in tools/package copies.
IMAGE_FILES = ("/usr/share/zoneinfo/Etc/UTC", "/usr/share/ca-certificates/mozilla")

Component = dict[str, Any]


def output_of(*command: str | pathlib.Path, **environment: str) -> str:
    return subprocess.check_output(command, text=True, env=os.environ | environment)


def ninja(build: pathlib.Path, *tool: str) -> str:
    return output_of("ninja", "-n", "-C", build, "-t", *tool)


def compiled_files(program: pathlib.Path) -> set[pathlib.Path]:
    """The sources, headers and archives of the program, without those of the build's own tools."""
    build, targets, files = program.parent, {program.name}, set[str]()
    while targets:
        # Ninja indents the inputs by four blanks, and marks with `||` those that only set an order.
        inputs = re.findall(r"^  input: .*\n((?:    .*\n)*)", ninja(build, "query", *targets), re.M)
        found = set(re.findall(r"^    (?:\| )?([^|].*)", "".join(inputs), re.M)) - files
        files |= found
        targets = {name for name in found if name.endswith((".o", ".a", ".gch"))}
    objects = (name for name in files if name.endswith((".o", ".gch")))
    headers = re.findall(r"^    (.+)", ninja(build, "deps", *objects), re.M)
    if not headers:
        sys.exit(f"tools/package: Ninja has no record of the headers of {program}")
    # Of a shared library, the program has only what its headers contain.
    static = (name for name in {*files, *headers} if not re.search(r"\.so(\.\d+)*$", name))
    return {(build / name).resolve() for name in static}


def bundled_files(settings: dict[str, str]) -> set[pathlib.Path]:
    """The scripts of the console and the portal."""
    if "ESBUILD" not in settings:  # built without them
        return set()
    web = pathlib.Path(settings["CMAKE_HOME_DIRECTORY"], "http/console/web")
    with tempfile.TemporaryDirectory() as folder:
        record = pathlib.Path(folder, "inputs.json")
        output_of(
            *(settings["ESBUILD"], "--bundle", "--log-level=error", "--external:recipes/*"),
            *(
                f"--tsconfig={web}/tsconfig.build.json",
                f"--outdir={folder}",
                f"--metafile={record}",
            ),
            *(
                '--define:process.env.NODE_ENV="production"',
                web / "console.tsx",
                web / "portal.tsx",
            ),
            NODE_PATH=settings["KEYLEDGER_NODE_PATH"],
        )
        return {pathlib.Path(name).resolve() for name in json.loads(record.read_text())["inputs"]}


def packages_of(files: Iterable[pathlib.Path]) -> set[str]:
    owners = collections.defaultdict(set)
    for line in output_of("dpkg-query", "--search", "*").splitlines():
        packages, _, path = line.partition(": ")
        if "diversion " not in packages:
            # A package may know a library by either path, since /lib is a link to /usr/lib.
            owners[path.removeprefix("/usr")].update(packages.split(", "))
    found = set[str]()
    for file in sorted(files):
        if not (packages_of_file := owners[str(file).removeprefix("/usr")]):
            sys.exit(f"tools/package: the program uses {file}, which is in no Debian package")
        found |= packages_of_file
    return found


def component(kind: str, name: str, version: str, uses: Iterable[str], **details: str) -> Component:
    """`kind` is the beginning of a package URL, and `details` are its qualifiers."""
    url = f"pkg:{kind}/{urllib.parse.quote(name)}@{urllib.parse.quote(version, safe=':')}"
    if details:
        url += "?" + urllib.parse.urlencode(sorted(details.items()), safe=":")
    return {
        "type": "library",
        "bom-ref": url,
        "name": name,
        "version": version,
        "purl": url,
        "properties": [{"name": "keyledger:use", "value": use} for use in uses],
    }


def debian_components(files: dict[str, set[pathlib.Path]]) -> list[Component]:
    system = platform.freedesktop_os_release()
    packages = {use: packages_of(files[use]) for use in files}
    fields = "${Package} ${Version} ${Architecture} ${source:Package} ${source:Version}"
    components = []
    for package in set[str]().union(*packages.values()):
        answer = output_of("dpkg-query", "--show", f"--showformat={fields}", package)
        name, version, architecture, source, source_version = answer.split()
        components.append(
            component(
                f"deb/{system['ID']}",
                name,
                version,
                [use for use in packages if package in packages[use]],
                arch=architecture,
                distro=f"{system['ID']}-{system.get('VERSION_ID', 'unstable')}",
                # Debian's security advisories name source packages.
                upstream=f"{source}@{source_version}",
            )
        )
    return components


def go_components(program: pathlib.Path) -> list[Component]:
    record = json.loads(output_of(ROOT / "tools/run-go", "version", "-m", "-json", program))
    modules = [module.get("Replace") or module for module in record["Deps"]]
    runtime = {"Path": "stdlib", "Version": record["GoVersion"].removeprefix("go")}
    return [component("golang", m["Path"], m["Version"], [COMPILED]) for m in (runtime, *modules)]


def components_of(program: pathlib.Path, libraries: list[str]) -> list[Component]:
    cache = (program.parent / "CMakeCache.txt").read_text()
    settings = dict(re.findall(r"^(\w+):\w+=(.*)", cache, re.M))
    # The packages get the runtime libraries of the g++ in PATH.
    gcc_version = output_of("g++", "-dumpfullversion").strip()
    gcc_search = subprocess.run(
        ["g++", "-xc++", "-E", "-v", os.devnull], capture_output=True, text=True, check=True
    ).stderr
    gcc_folders = re.findall(r"^ (/.*/(?:gcc|c\+\+)/.*)", gcc_search.partition("<...>")[2], re.M)
    ours = (program.parent, settings["CMAKE_HOME_DIRECTORY"])
    known = [pathlib.Path(folder).resolve() for folder in (*ours, *gcc_folders)]
    compiled = compiled_files(program) | bundled_files(settings)
    files = {
        COMPILED: {file for file in compiled if not any(map(file.is_relative_to, known))},
        LOADED: {pathlib.Path(library).resolve() for library in libraries},
        IMAGE: set(map(pathlib.Path, IMAGE_FILES)),
    }
    gcc = [
        component("generic/gcc", n, gcc_version, [COMPILED, LOADED])
        for n in ("libstdc++", "libgcc")
    ]
    everything = debian_components(files) + gcc + go_components(program)
    return sorted(everything, key=lambda entry: entry["purl"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--version", required=True)
    parser.add_argument("program", type=pathlib.Path)
    options = parser.parse_args()
    program = options.program.resolve()
    if not (program.parent / "build.ninja").exists():
        sys.exit(f"tools/package: {program} is not in the folder where it was built")
    components = components_of(program, sys.stdin.read().splitlines())
    time = datetime.datetime.fromtimestamp(int(os.environ["SOURCE_DATE_EPOCH"]), datetime.UTC)
    content = {
        "metadata": {
            "timestamp": time.isoformat(),
            "component": {
                "type": "application",
                "bom-ref": "keyledger",
                "name": "keyledger",
                "version": options.version,
                "licenses": [{"license": {"id": "Apache-2.0"}}],
            },
        },
        "components": components,
        "dependencies": [{"ref": "keyledger", "dependsOn": [c["bom-ref"] for c in components]}],
    }
    # Not random: the same build gives the same bytes.
    serial = uuid.uuid5(uuid.NAMESPACE_URL, json.dumps(content)).urn
    head = {"bomFormat": "CycloneDX", "specVersion": "1.6", "serialNumber": serial, "version": 1}
    print(json.dumps(head | content, indent=2))


if __name__ == "__main__":
    main()

#!/usr/bin/python3
"""Reads a file of manifests and checks every field against Kubernetes' own types, as an API server with strict validation would:
a key that is not known, a value of another type, a field that is missing. Prints a line for each problem and ends with 1 if there is any."""
import inspect
import re
import sys

import yaml
from kubernetes.client import models

GROUPS = ("v1", "apps", "policy", "networking.k8s.io", "rbac.authorization.k8s.io")
PLAIN = {"str": str, "bool": bool, "int": int, "float": (int, float)}

# Kubernetes 1.29 has it; Debian's client library is older.
models.V1Container.attribute_map["restart_policy"] = "restartPolicy"
models.V1Container.openapi_types["restart_policy"] = "str"


def check(value, kind, path):
    """Problems of a value that is to be of a type, as the client library writes types: str, list[V1Container], dict(str, str), V1Pod."""
    if value is None:
        return
    if inner := re.fullmatch(r"list\[(.*)]", kind):
        if not isinstance(value, list):
            yield f"{path}: is no list"
            return
        for at, item in enumerate(value):
            yield from check(item, inner[1], f"{path}[{at}]")
    elif inner := re.fullmatch(r"dict\(str, (.*)\)", kind):
        if not isinstance(value, dict):
            yield f"{path}: is no mapping"
            return
        for key, item in value.items():
            yield from check(item, inner[1], f"{path}.{key}")
    elif kind in PLAIN:
        if not isinstance(value, PLAIN[kind]) or kind != "bool" and isinstance(value, bool):
            yield f"{path}: {value!r} is no {kind}"
    elif hasattr(models, kind):
        yield from check_model(value, getattr(models, kind), path)


def check_model(value, model, path):
    if not isinstance(value, dict):
        yield f"{path}: is no mapping"
        return
    names = {json: name for name, json in model.attribute_map.items()}
    for key, item in value.items():
        if key in names:
            yield from check(item, model.openapi_types[names[key]], f"{path}.{key}")
        else:
            yield f"{path}.{key}: is not known; a {model.__name__} has {', '.join(sorted(names))}"
    try:
        # The constructor refuses what lacks a required field.
        known = inspect.signature(model).parameters
        model(**{names[key]: item for key, item in value.items() if names.get(key) in known})
    except ValueError as problem:
        yield f"{path}: {problem}"


def main():
    problems = []
    for manifest in filter(None, yaml.safe_load_all(open(sys.argv[1], encoding="utf-8"))):
        kind, version = manifest["kind"], manifest["apiVersion"]
        path = f"{kind} {manifest['metadata']['name']}"
        group = version.split("/")[0]
        if group in GROUPS:
            problems += check_model(manifest, getattr(models, "V1" + kind), path)
        elif group != "monitoring.coreos.com":
            problems.append(f"{path}: no types are known of {version}")
    print("\n".join(problems), end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())

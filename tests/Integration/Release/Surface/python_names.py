"""python_names.py FOLDER: lists the public API of the package clusterd in that folder, one fact a line.

A compatible change, such as a further optional parameter, only adds lines.
"""

import dataclasses
import enum
import importlib
import inspect
import re
import sys
import typing

PROTOCOLS = {"__enter__", "__exit__", "__aenter__", "__aexit__", "__call__"}


def type_name(annotation):
    return re.sub(r"\b(clusterd\._\w+|collections\.abc|typing)\.", "", inspect.formatannotation(annotation))


def result_of(function):
    result = typing.get_type_hints(function).get("return")
    if inspect.isgeneratorfunction(getattr(function, "__wrapped__", None)):  # contextlib.contextmanager
        return f"a decorator and context manager of {type_name(typing.get_args(result)[0])}"
    if {"__enter__", "__exit__", "__call__"} <= set(dir(result)):
        return f"a decorator and context manager of {result_of(result.__enter__)}"
    return f"{'a coroutine of ' if inspect.iscoroutinefunction(function) else ''}{type_name(result)}"


def of_call(name, parameters):
    yield f"{name} requires ({', '.join(each.name for each in parameters if each.default is each.empty)})"
    for position, each in enumerate(parameters, 1):
        default = "" if each.default is each.empty else f" = {each.default!r}"
        if each.kind is not each.POSITIONAL_ONLY:
            yield f"{name} takes {each.name}: {type_name(each.annotation)}{default}"
        if each.kind is not each.KEYWORD_ONLY:
            yield f"{name} takes {each.name} at position {position}"


def of_class(name, value):
    yield from (f"{name} is a {base.__name__}" for base in value.__bases__ if base is not object)
    if issubclass(value, enum.Enum):
        yield from (f"{name}.{each.name} = {each.value}" for each in value)
        return
    if dataclasses.is_dataclass(value):
        yield from (f"{name}.{each}: {type_name(kind)}" for each, kind in typing.get_type_hints(value).items())
    yield from (f"{name}.{each}" for each in re.findall(r"self\.([a-z]\w*: .+?) =", inspect.getsource(value)))
    for member, function in inspect.getmembers(value, inspect.isfunction):
        parameters = list(inspect.signature(function, eval_str=True).parameters.values())[1:]
        if member == "__init__" and name not in ("HeldLock", "LockScope"):  # Only the package makes these.
            yield from of_call(name, parameters)
        elif not member.startswith("_") or member in PROTOCOLS:
            yield from of_call(f"{name}.{member}", parameters)
            yield f"{name}.{member} returns {result_of(function)}"


sys.path.insert(0, sys.argv[1])
package = importlib.import_module("clusterd")
for exported in package.__all__:
    print(*of_class(exported, getattr(package, exported)), sep="\n")

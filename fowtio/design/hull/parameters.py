"""The named parameters of a hull file, and formulas in them, such as "= radius + diameter / 2"."""

from __future__ import annotations

import ast
import keyword
import math
import operator
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from fowtio.errors import CaseError, Problem
from fowtio.study.schemas.schema import line_of
from fowtio_model.names import nearest

PARAMETERS = "parameters"
_LARGEST = 1e20  # far above any inertia or modulus in SI units
_LONGEST = 300  # characters of a formula
_OPERATORS: dict[type, Callable[..., float]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.Pow: math.pow,  # of floats, so an enormous power overflows at once
    ast.USub: operator.neg,
    ast.UAdd: operator.pos,
}
_FUNCTIONS: dict[str, Callable[..., float]] = {
    "sqrt": math.sqrt,
    "min": min,
    "max": max,
    "abs": abs,
    "sind": lambda degrees: math.sin(math.radians(degrees)),
    "cosd": lambda degrees: math.cos(math.radians(degrees)),
    "tand": lambda degrees: math.tan(math.radians(degrees)),
}
_ALLOWED = f"use numbers, parameters, pi, + - * / ** and the functions {', '.join(_FUNCTIONS)}"


class _FormulaError(Exception):
    """What is wrong with a formula, as the end of a sentence about it."""


def is_number(value: Any) -> bool:
    """Return whether a value of TOML is a finite number."""
    return type(value) in (int, float) and abs(value) < math.inf


def evaluated(path: Path, text: str, data: Mapping[str, Any]) -> tuple[dict[str, Any], set[str]]:
    """Return the parsed `text` of a hull file with numbers for formulas, and unused parameters.

    Raises
    ------
    CaseError
        A parameter or a formula is invalid.
    """
    parameters = data.get(PARAMETERS, {})
    if not isinstance(parameters, dict):
        words = "parameters is a table; write [parameters] in a line of its own, once"
        raise CaseError([Problem(words, path, line_of(r"\[*parameters\b", text))])
    formulas = _Formulas(path, text, parameters)
    numbers = formulas.replaced({key: item for key, item in data.items() if key != PARAMETERS})
    unused = parameters.keys() - formulas.values.keys()
    for name in sorted(unused):
        formulas.parameter(name)  # raises if it is invalid
    return numbers, unused


@dataclass(frozen=True, eq=False)
class _Formulas:
    """Evaluates formulas; `pending` holds the parameters that wait for the value of another."""

    path: Path
    text: str
    definitions: Mapping[str, Any]
    values: dict[str, float] = field(default_factory=dict)
    pending: list[str] = field(default_factory=list)

    def replaced(self, value: Any) -> Any:
        """Return a value of TOML with a number in place of each formula in it."""
        if isinstance(value, dict):
            return {k: v if k == "title" else self.replaced(v) for k, v in value.items()}
        if isinstance(value, list):
            return list(map(self.replaced, value))
        is_formula = isinstance(value, str) and value.lstrip().startswith("=")
        return self._formula(value) if is_formula else value

    def parameter(self, name: str) -> float:
        """Return the value of a parameter."""
        if name in self.pending:
            cycle = [*self.pending[self.pending.index(name) :], name]
            raise _FormulaError(f"closes the cycle {' -> '.join(cycle)}; give one a number")
        if name not in self.values:
            self.pending.append(name)
            value = self.replaced(self.definitions[name])
            self.pending.pop()
            if not name.isidentifier() or keyword.iskeyword(name) or not is_number(value):
                words = (
                    f"parameter {name} is {value!r}; expected a name of letters, digits and _, with"
                    ' a number or a formula such as "= 2 * radius"'
                )
                line = line_of(rf"{re.escape(name)}\s*=", self.text)
                raise CaseError([Problem(words, self.path, line)])
            self.values[name] = float(value)
        return self.values[name]

    def _formula(self, formula: str) -> float:
        try:
            if len(formula) > _LONGEST:
                raise _FormulaError(f"has more than {_LONGEST} characters; name a part of it")
            value = self._value(ast.parse(formula.strip()[1:].strip(), mode="eval").body)
        except SyntaxError, TypeError, RecursionError:
            fault = f"cannot be read; {_ALLOWED}"
        except OverflowError:
            fault = f"gives a number above {_LARGEST:g}"
        except ZeroDivisionError, ValueError:
            fault = "divides by zero, or takes the root of a negative number"
        except _FormulaError as error:
            fault = str(error)
        else:
            return int(value) if value.is_integer() else value  # a count must be whole
        line = line_of(rf"""[^#\n]*["']{re.escape(formula)}["']""", self.text)
        raise CaseError([Problem(f'the formula "{formula[:80]}" {fault}', self.path, line)])

    def _value(self, node: ast.expr) -> float:
        match node:
            case ast.Constant(int() | float() as number) if not isinstance(number, bool):
                value = float(number)
            case ast.Name(name) if name in self.definitions:
                value = self.parameter(name)
            case ast.Name("pi"):
                value = math.pi
            case ast.Name(name):
                hint = nearest(name, self.definitions) or "define it in the table [parameters]"
                raise _FormulaError(f"has the unknown name {name!r}; {hint}")
            case ast.UnaryOp(sign, operand) if type(sign) in _OPERATORS:
                value = _OPERATORS[type(sign)](self._value(operand))
            case ast.BinOp(left, sign, right) if type(sign) in _OPERATORS:
                value = _OPERATORS[type(sign)](self._value(left), self._value(right))
            case ast.Call(ast.Name(name), arguments, []) if name in _FUNCTIONS:
                value = _FUNCTIONS[name](*map(self._value, arguments))
            case _:
                raise SyntaxError
        if abs(value) > _LARGEST:
            raise OverflowError
        return value

"""Genetic algorithms of pymoo on a design grid: elitist for one objective, NSGA-II for several."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
from pymoo.algorithms.base.genetic import GeneticAlgorithm
from pymoo.algorithms.moo.nsga2 import NSGA2
from pymoo.core.algorithm import Algorithm
from pymoo.core.evaluator import Evaluator
from pymoo.core.mating import Mating
from pymoo.core.mutation import Mutation
from pymoo.core.population import Population
from pymoo.core.problem import Problem
from pymoo.operators.crossover.ux import UniformCrossover
from pymoo.operators.sampling.rnd import IntegerRandomSampling
from pymoo.operators.selection.tournament import TournamentSelection
from pymoo.problems.static import StaticProblem

WORST = 1e30  # objective of a design that did not get so far
REDRAW_CHANCE = 0.2
STEP_SIZE = 0.3  # standard deviation, in parts of the range of a variable


class Redraw(Mutation):
    """Draws each variable anew on the grid with a chance, one variable at the least."""

    def _do(
        self,
        problem: Problem,
        X: np.ndarray,
        *args: Any,
        random_state: np.random.Generator,
        **kwargs: Any,
    ) -> np.ndarray:
        """Return the grid indices X (designs, variables) with some of them drawn anew."""
        x = X.astype(int)
        # This is pymoo's mutation hook, with the bounds xl and xu. `change` is a random mask.
        change = chosen(x.shape, REDRAW_CHANCE, random_state)
        bounds = zip(problem.xl.astype(int), problem.xu.astype(int), strict=True)
        drawn = np.stack(
            [random_state.integers(low, high + 1, size=len(x)) for low, high in bounds], axis=1
        )
        return np.where(change, drawn, x)


class Step(Mutation):
    """Moves half of the variables, one at the least, by normal steps of a part of their range."""

    def _do(
        self,
        problem: Problem,
        X: np.ndarray,
        *args: Any,
        random_state: np.random.Generator,
        **kwargs: Any,
    ) -> np.ndarray:
        """Return the grid indices X (designs, variables) after random steps within the bounds."""
        x = X.astype(int)
        # This is pymoo's mutation hook, with the bounds xl and xu. The mask `change` selects about
        # half of the variables of each design, and at least one.
        change = chosen(x.shape, chance=0.5, random_state=random_state)
        step = np.round(random_state.normal(size=x.shape) * STEP_SIZE * (problem.xu - problem.xl))
        return np.where(change, np.clip(x + step, problem.xl, problem.xu).astype(int), x)


class Breeding(Mating):
    """Produces a fraction of the children by uniform crossover, and the others by mutation."""

    def __init__(self, fraction: float) -> None:
        super().__init__(
            TournamentSelection(func_comp=fittest, pressure=4), UniformCrossover(prob=1.0), Step()
        )
        self.fraction = fraction

    def _do(
        self,
        problem: Problem,
        pop: Population,
        n_offsprings: int,
        parents: Population | None = None,
        random_state: np.random.Generator | None = None,
        **kwargs: Any,
    ) -> Population:
        """Return `n_offsprings` children of the population `pop`; this is pymoo's mating hook.

        A `fraction` of them comes from the crossover of two parents, and the others are mutated
        copies of one parent. Parents are the winners of tournaments.
        """
        crossed = round(self.fraction * n_offsprings)
        children, copies = Population.create(), Population.create()
        if crossed:
            pair_count = -(-crossed // 2)  # rounded up; a pair has two children
            pairs = self.selection(
                problem, pop, pair_count, n_parents=2, random_state=random_state, **kwargs
            )
            children = self.crossover(problem, pairs, random_state=random_state, **kwargs)[:crossed]
        if crossed < n_offsprings:
            alone = self.selection(
                problem,
                pop,
                n_offsprings - crossed,
                n_parents=1,
                random_state=random_state,
                **kwargs,
            )
            copies = Population.new("X", np.array([p[0].X for p in alone]))
            copies = self.mutation(problem, copies, random_state=random_state, **kwargs)
        return Population.merge(children, copies)


class Generational(GeneticAlgorithm):
    """A generation is the elite of the one before and its children, as MATLAB's `ga`."""

    pop: Population

    def __init__(self, population: int, fraction: float, elite: int) -> None:
        """Keep the `elite` best designs, and breed a `fraction` of the others by crossover."""
        super().__init__(
            pop_size=population,
            sampling=IntegerRandomSampling(),
            mating=Breeding(fraction),
            n_offsprings=population - elite,
            eliminate_duplicates=False,
        )
        self.elite = elite

    def _advance(self, infills: Population | None = None, **kwargs: Any) -> None:
        self.pop = Population.merge(self.pop[ranking(self.pop)[: self.elite]], infills)


def chosen(shape: tuple[int, int], chance: float, random_state: np.random.Generator) -> np.ndarray:
    """Return a random mask (N, v) of the variables to change, at least one per child."""
    out = random_state.random(shape) < chance
    out[np.arange(shape[0]), random_state.integers(shape[1], size=shape[0])] = True
    return out


def ranking(pop: Population) -> np.ndarray:
    """Return the members in order: the smallest violation, then the smallest objective."""
    return np.lexsort((pop.get("F")[:, 0], pop.get("CV")[:, 0]))


def fittest(pop: Population, groups: np.ndarray, **_: Any) -> np.ndarray:
    """Return the winner of each group."""
    rank = np.argsort(ranking(pop))
    return groups[np.arange(len(groups)), np.argmin(rank[groups], axis=1)][:, None]


def algorithm_of(method: str, population: int, fraction: float, elite: int) -> Algorithm:
    """Return the algorithm "ga" or "nsga2" (Deb et al. 2002; it has no elite count).

    `fraction` is the share of children by crossover, and `elite` the number of best designs kept.
    """
    if method == "ga":
        return Generational(population, fraction, elite)
    return NSGA2(
        pop_size=population,
        sampling=IntegerRandomSampling(),
        crossover=UniformCrossover(prob=fraction),
        mutation=Redraw(),
    )


def evolve(
    algorithm: Algorithm,
    counts: Sequence[int] | np.ndarray,
    objectives: int,
    generations: int,
    seed: int,
    evaluate: Callable[[np.ndarray], tuple[np.ndarray, np.ndarray]],
    closed: Callable[[np.ndarray], None],
    start: np.ndarray | None = None,
) -> None:
    """Run a genetic algorithm on a grid whose variables have `counts` values each.

    `evaluate` takes grid indices (designs, variables), and returns the objectives (designs,
    objectives) and the violation (designs,). `closed` receives the indices of each finished
    generation. The first generation is random, but includes the indices `start` if they are given.
    """
    problem = Problem(
        n_var=len(counts),
        n_obj=objectives,
        n_ieq_constr=1,
        xl=np.zeros(len(counts)),
        xu=np.asarray(counts) - 1,
        vtype=int,
    )
    algorithm.setup(problem, termination=("n_gen", generations), seed=seed)
    while algorithm.has_next():
        asked = algorithm.ask()
        if start is not None:
            asked[0].X = np.asarray(start)
            start = None  # only in the first generation
        values, violation = evaluate(asked.get("X").astype(int))
        # Pass the objectives F and the violation G to pymoo. Infeasible designs get the worst F.
        evaluated = StaticProblem(
            problem, F=np.where(violation[:, None] > 0, WORST, values), G=violation[:, None]
        )
        Evaluator().eval(evaluated, asked)
        algorithm.tell(infills=asked)
        closed(algorithm.pop.get("X").astype(int))

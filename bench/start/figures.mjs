export const rounded = (value) => Math.round(value * 100) / 100
export const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]

/** Puts each measured figure beside its budget. */
export const judged = (figures, budgets) =>
  Object.fromEntries(
    Object.entries(budgets).map(([name, budget]) => [
      name,
      { measured: rounded(figures[name]), budget, met: figures[name] <= budget },
    ]),
  )

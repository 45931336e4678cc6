export const rounded = (value: number, digits = 2): number => Number(value.toPrecision(digits))

export const sumOf = <Item>(items: readonly Item[], value: (item: Item) => number): number =>
  items.reduce((sum, each) => sum + value(each), 0)

/** Returns 0 for none. */
export const median = (values: readonly number[]): number =>
  values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0

/** Lists the first few of possibly thousands of names. */
export const listFirstNames = (names: readonly string[], max = 3): string =>
  [...names.slice(0, max), ...(names.length > max ? ['…'] : [])].join(', ')

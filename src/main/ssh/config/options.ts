/** The values of a host's options, by lowercase option name. Produced by both `ssh -G` and the built-in parser. */
export type Options = ReadonlyMap<string, readonly string[]>

export const isNone = (value: string): boolean => value.toLowerCase() === 'none'

/** Returns the first value of an option; null if it is not set, or `none`. */
export function optionValue(options: Options, name: string): string | null {
  const value = options.get(name)?.[0] ?? ''
  return value === '' || isNone(value) ? null : value
}

export function isOptionEnabled(options: Options, name: string): boolean {
  return /^(yes|true)$/i.test(optionValue(options, name) ?? '')
}

/** How many hues the epochs rotate through: `--epoch-1` to `--epoch-8`. */
export const EPOCH_HUES = 8

/** Returns the CSS custom property with an epoch's hue. Consecutive epochs always differ. */
export function epochVariable(value: bigint | number): string {
  const hues = BigInt(EPOCH_HUES)
  const at = ((BigInt(value) % hues) + hues) % hues
  return `--epoch-${Number(at) + 1}`
}

/** Returns an epoch's hue as a CSS value: `var(--epoch-3)`. */
export const epochColour = (value: bigint | number): string => `var(${epochVariable(value)})`

/** Formats of numbers and dates, each made once: making one costs a hundred times as much as using it. */
function kept<Options, Format>(
  Maker: new (locale: string, options?: Options) => Format,
): (locale: string, options?: Options) => Format {
  const made = new Map<string, Format>()
  return (locale, options) => {
    // A format of dates keeps the time zone in which it was made.
    const key = JSON.stringify([locale, options, new Date().getTimezoneOffset()])
    const format = made.get(key) ?? new Maker(locale, options)
    made.set(key, format)
    return format
  }
}

export const numberFormat = kept<Intl.NumberFormatOptions, Intl.NumberFormat>(Intl.NumberFormat)
export const dateFormat = kept<Intl.DateTimeFormatOptions, Intl.DateTimeFormat>(Intl.DateTimeFormat)

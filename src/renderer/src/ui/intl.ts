/** Caches number and date formatters, since creating one costs a hundred times as much as using it. */
function cachedFormatter<Options, Format>(
  Formatter: new (locale: string, options?: Options) => Format,
): (locale: string, options?: Options) => Format {
  const cache = new Map<string, Format>()
  return (locale, options) => {
    // A date formatter is bound to the time zone in which it was created.
    const key = JSON.stringify([locale, options, new Date().getTimezoneOffset()])
    const format = cache.get(key) ?? new Formatter(locale, options)
    cache.set(key, format)
    return format
  }
}

export const numberFormat = cachedFormatter<Intl.NumberFormatOptions, Intl.NumberFormat>(Intl.NumberFormat)
export const dateFormat = cachedFormatter<Intl.DateTimeFormatOptions, Intl.DateTimeFormat>(Intl.DateTimeFormat)

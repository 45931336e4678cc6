import { locale } from '../../ui/i18n'

/** Formats a number with separators, and up to three decimals. */
export const formatFigure = (value: number | string): string => value.toLocaleString(locale.value)

/** HTML templates that escape every interpolated value, unless it is `Markup` itself. */
export class Markup {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

type Value = Markup | string | number | null | false | readonly Value[]

/**
 * Member names and messages are untrusted. Control characters are replaced too, because they could reorder the
 * displayed text.
 */
const escapeHtml = (text: string): string =>
  text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, ' ').replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)

function textOf(value: Value): string {
  if (value instanceof Markup) return value.text
  if (typeof value === 'string') return escapeHtml(value)
  if (typeof value === 'number') return String(Math.round(value * 10) / 10)
  return value === null || value === false ? '' : value.map(textOf).join('')
}

export const html = (parts: TemplateStringsArray, ...values: readonly Value[]): Markup =>
  new Markup(parts.reduce((whole, part, at) => whole + textOf(values[at - 1] ?? null) + part))

/** Markup in which every interpolated value is text, unless it is markup itself. */
export class Markup {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

type Value = Markup | string | number | null | false | readonly Value[]

/** Members choose their names and messages. Control characters go too: they could reorder what the reader sees. */
const escaped = (text: string): string =>
  text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, ' ').replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`)

function textOf(value: Value): string {
  if (value instanceof Markup) return value.text
  if (typeof value === 'string') return escaped(value)
  if (typeof value === 'number') return String(Math.round(value * 10) / 10)
  return value === null || value === false ? '' : value.map(textOf).join('')
}

export const html = (parts: TemplateStringsArray, ...values: readonly Value[]): Markup =>
  new Markup(parts.reduce((whole, part, at) => whole + textOf(values[at - 1] ?? null) + part))

/** Words texts in the user's language. A template or a computed value that does so follows a change of language. */
import { shallowRef } from 'vue'
import { forWindow, inLanguage, t, type Language, type Text } from '#core/base'
import { withErrnoWords } from './errno'

/** Set it with `setLanguage`, which loads the catalogue first. */
export const locale = shallowRef<Language>('en')

/** A table of texts that are written with `t`, by the code that each names. */
export type Labels = Readonly<Record<string, Text>>

const worded = (text: Text): string => inLanguage(forWindow(text), locale.value)

const wording =
  (lazy: ReturnType<typeof t.context>) =>
  (...template: Parameters<typeof lazy>): string =>
    worded(lazy(...template))

/** The tag `t`, worded at once. A constant outlives a change of language, so it takes `t` itself. */
export const tr = Object.assign(wording(t), { context: (name: string) => wording(t.context(name)) })

/** Words a text that was made elsewhere, which may quote an error of the system. */
export const translate = (text: Text | null | undefined): string => withErrnoWords(worded(text ?? ''), locale.value)

/** Returns the label of a code that the table need not know. */
export function findLabel(labels: Labels | undefined, code: string): string | undefined {
  const text = labels && Object.hasOwn(labels, code) ? labels[code] : undefined
  return text === undefined ? undefined : worded(text)
}

/** A missing label is a type error. A code that only stored data or another version has is shown as it is. */
export const labelIn = <Table extends Labels>(labels: Table, code: keyof Table & (string | number)): string =>
  findLabel(labels, String(code)) ?? String(code)

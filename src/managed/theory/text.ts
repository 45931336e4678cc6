/** A text in English and Chinese. It is never markup. */
export interface Text {
  readonly en: string
  readonly zh: string
}

export const joined = (texts: readonly Text[], between: Text): Text => ({
  en: texts.map(({ en }) => en).join(between.en),
  zh: texts.map(({ zh }) => zh).join(between.zh),
})

/** Virtual time, as in "4.25 s". */
export function seconds(ms: number): Text {
  const value = Math.round(ms / 10) / 100
  return { en: `${value} s`, zh: `${value} 秒` }
}

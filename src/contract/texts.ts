/** The schemas of texts, for what is stored or comes from another process. */
import * as v from 'valibot'

const wording = v.object({ en: v.string(), 'zh-CN': v.string() })
const remedy = v.object({
  kind: v.picklist(['flag', 'command']),
  name: v.string(),
  settings: v.exactOptional(v.pipe(v.array(v.object({ name: v.string(), value: v.string() })), v.readonly())),
})

export const translationsSchema = v.object({
  ...wording.entries,
  window: v.exactOptional(wording),
  statement: v.exactOptional(v.string()),
  remedies: v.exactOptional(v.pipe(v.array(remedy), v.readonly())),
})

/** The field of `Localized`. */
export const localizedSchema = v.exactOptional(v.record(v.string(), translationsSchema))

/** Fields that public and stored formats hold as English strings. Their translations travel beside them. */
import { english, isTranslations, type Text, type Translations } from './translations'

export interface Localized<Field extends string> {
  /** By field. Public JSON leaves it out, and records of earlier releases have none. */
  readonly localized?: { readonly [Each in Field]?: Translations }
}

/** Tells the value of `localized` from a user's data under the same key. */
export const areTranslations = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.values(value).some(isTranslations)

type InEnglish<Value> = Value extends Translations ? string : Value

/** Returns the fields with English in place of each text, and the texts under `localized`. */
export function localize<Fields extends Readonly<Record<string, Text | number | null | undefined>>>(
  fields: Fields,
): { readonly [Each in keyof Fields]: InEnglish<Fields[Each]> } & Localized<keyof Fields & string> {
  const record: Record<string, unknown> = { ...fields }
  const localized: Record<string, Translations> = {}
  for (const [field, value] of Object.entries(fields)) {
    if (typeof value !== 'object' || value === null) continue
    localized[field] = value
    record[field] = value.en
    record['localized'] = localized
  }
  return record as ReturnType<typeof localize<Fields>>
}

/** Returns a field with its translations, unless its English has been replaced or redacted since. */
export function textOf<Holder extends Localized<Field>, Field extends keyof Holder & string>(
  holder: Holder,
  field: Field,
): Holder[Field] | Translations {
  const text = holder.localized?.[field]
  return text !== undefined && text.en === holder[field] ? text : holder[field]
}

/** An exception whose message a user reads. */
export class TextError extends Error {
  readonly text: Text

  constructor(text: Text, options?: ErrorOptions) {
    super(english(text), options)
    this.text = text
  }
}

/** Returns the message of whatever was thrown. */
export const errorText = (error: unknown): Text =>
  error instanceof TextError ? error.text : error instanceof Error ? error.message : String(error)

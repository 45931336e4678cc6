/** A failure as it travels between processes. Public JSON has only its code, message and hint. */
import * as v from 'valibot'
import {
  asTranslations,
  fail,
  joined,
  listed,
  mapText,
  textOf,
  type Failure,
  type Result,
  type Text,
  type Translations,
} from '#core/base'
import { localizedSchema, translationsSchema } from './texts'

/** A path has dots, as in `tls.caFile` or `hosts.0`. */
const formSchema = v.object({
  /** One for each line of the message. `text` lacks the path, which is empty if no field is to blame. */
  mistakes: v.exactOptional(v.array(v.object({ path: v.string(), text: translationsSchema }))),
  /** The line of a text field that is at fault, from 1. */
  line: v.exactOptional(v.number()),
  /** The paths of the stored secrets that a new address would get. */
  movingSecrets: v.exactOptional(v.array(v.string())),
  /** The change is accepted once the spec sets this key to true. */
  needsConsent: v.exactOptional(v.string()),
})

/** Why a resource was not changed. */
export interface ResourceFailure<Code extends string = string> extends Failure<Code> {
  /** What its form can point at. */
  readonly form?: v.InferOutput<typeof formSchema>
}

export const withForm = <Code extends string>(
  { error }: { readonly error: Failure<Code> },
  form: NonNullable<ResourceFailure['form']>,
): { readonly ok: false; readonly error: ResourceFailure<Code> } => ({ ok: false, error: { ...error, form } })

export const failureSchema = v.object({
  code: v.string(),
  message: v.string(),
  hint: v.exactOptional(v.string()),
  localized: localizedSchema,
  form: v.exactOptional(formSchema),
})

/** The same failure under a code that the call declares. */
export const failAs = <Code extends string>(code: Code, failure: Failure): Result<never, Code> => ({
  ok: false,
  error: { ...failure, code },
})

export const messageWithHint = (failure: Failure): Translations =>
  joined(textOf(failure, 'message'), textOf(failure, 'hint'))

/** Refuses a spec, with one line for each mistake. */
export function invalidFields(
  found: readonly (readonly [path: string, text: Text])[],
  hint: Text,
): Result<never, 'invalid-input'> {
  const lines = found.map(([path, text]) => (path === '' ? text : mapText(text, (wording) => `${path}: ${wording}`)))
  const mistakes = found.map(([path, text]) => ({ path, text: asTranslations(text) }))
  return withForm(fail('invalid-input', listed(lines, 'lines'), hint), { mistakes })
}

/** A failure as it travels between processes. Public JSON has only its code, message and hint. */
import * as v from 'valibot'
import type { Failure } from '#core/base'
import { localizedSchema, translationsSchema } from './texts'

/** A path has dots, as in `tls.caFile` or `hosts.0`. */
const formSchema = v.object({
  /** One for each line of the message. `text` lacks the path, which is empty if no field is to blame. */
  mistakes: v.exactOptional(v.array(v.object({ path: v.string(), text: translationsSchema }))),
  /** The paths of the stored secrets that a new address would get. */
  movingSecrets: v.exactOptional(v.array(v.string())),
  /** The change is accepted once the spec sets this key to true. */
  needsConsent: v.exactOptional(v.string()),
})

/** Why a resource was not changed. */
export interface ResourceFailure<Code extends string = string> extends Failure<Code> {
  /** What its form can point at. Earlier releases send none. */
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

/** Turns a requested change of a spec into a parsed one. These rules hold for every kind, by its fields' marks. */
import type * as v from 'valibot'
import { invalidFields, withForm } from '#contract/failure'
import { fieldsOf, type Field } from '#contract/marks'
import type { SecretStore } from '#contract/ports'
import { commandLine } from '#contract/receivers'
import { STORED, type Spec } from '#contract/resources'
import { bySurface, fail, joined, ok, t, type Result } from '#core/base'
import type { Caller } from '#wire/handlers'
import { parseKeys } from '#main/config/parse'
import { isMapping, isPlainKey, withKnownKeys } from '#main/config/keys'
import type { ConfigFinding } from '#main/config/mistakes'
import type { Resource } from './define'
import { difference, KeptSecret, masked, patched, replaceKeys, valueAt } from './spec'

type MayRead = (lines: string) => Promise<boolean>

/** A longer prompt could hide a line below the screen. */
const PROMPT_CHARACTERS_MAX = 1_000
const MISTAKES_MAX = 10
const KEEP_THEM = bySurface(
  'To keep them, add --keep-secrets (over HTTP: keepSecrets).',
  t`Alternatively, confirm that you want to keep the stored secrets.`,
)

const labelOf = (path: readonly (string | number)[]): string =>
  path.map((key) => (typeof key === 'number' || isPlainKey(key) ? key : '…')).join('.')
const labelsOf = (fields: readonly Field[]): string => fields.map(({ path }) => labelOf(path)).join(', ')

/** An address gets the secrets beside it, and those below them. */
function receives(address: Field, secret: Field): boolean {
  const depth = address.path.findLastIndex((key) => !/^\d+$/.test(key))
  return address.path.slice(0, depth).every((key, index) => secret.path[index] === key)
}

/** Puts in a placeholder for each key that a patch removes although it is absent, since it may be misspelt. */
function withAbsentKeys(after: Spec, before: unknown, patch: Spec): Spec {
  const added = Object.entries(patch).flatMap(([key, value]): [string, unknown][] => {
    const [old, now] = [valueAt(before, [key]), valueAt(after, [key])]
    if (isMapping(value) && isMapping(now)) return [[key, withAbsentKeys(now, old, value)]]
    return value === null && old === undefined ? [[key, undefined]] : []
  })
  return { ...after, ...Object.fromEntries(added) }
}

export class Edit<Parsed> {
  /** What really differs, as a merge patch. */
  readonly changes: Spec
  readonly #schema: v.GenericSchema<unknown, Parsed>
  readonly #before: Spec
  readonly #patch: Spec
  readonly #after: Spec
  /** The part of `#after` that is parsed. */
  readonly #part: Spec

  constructor(
    schema: v.GenericSchema<unknown, Parsed>,
    before: Spec,
    patch: Spec,
    resource?: Pick<Resource, 'relatedKeys'>,
  ) {
    this.#schema = schema
    this.#before = before
    this.#patch = patch
    this.#after = patched(masked(before), patch)
    this.changes = difference(masked(before), this.#after)
    const related = resource?.relatedKeys?.(Object.keys(this.changes))
    this.#part = Object.fromEntries(
      Object.entries(this.#after).filter(([key]) => key in this.changes || (related?.includes(key) ?? true)),
    )
  }

  /** No file is read and no secret is unsealed for a caller that may not make the change. */
  async parse(caller: Caller, keepsSecrets: boolean, secrets: SecretStore, mayRead?: MayRead): Promise<Result<Parsed>> {
    const spec = (await this.#refusal(caller, keepsSecrets, mayRead)) ?? (await this.#unsealed(secrets))
    if (!spec.ok) return spec
    const { output, findings } = parseKeys(this.#schema, spec.value)
    const mistakes = output === undefined ? findings : this.#unknownRemovals()
    if (output !== undefined && mistakes.length === 0) return ok(output)
    return invalidFields(
      mistakes.slice(0, MISTAKES_MAX).map(({ path, message, hidesKey }) => [hidesKey ? '' : labelOf(path), message]),
      t`Correct the input, and try again. Nothing was saved.`,
    )
  }

  #unknownRemovals(): ConfigFinding[] {
    const findings: ConfigFinding[] = []
    withKnownKeys(this.#schema, withAbsentKeys(this.#after, this.#before, this.#patch), findings)
    return findings.filter(({ path, isUnknownKey }) => isUnknownKey && valueAt(this.#patch, path.map(String)) === null)
  }

  /** A page may be hostile, so the window names a secret's file only past a native prompt with files and addresses. */
  async #refusal(caller: Caller, keepsSecrets: boolean, mayRead?: MayRead): Promise<Result<never> | null> {
    const refusal = this.#localRefusal(caller) ?? this.#moveRefusal(caller, keepsSecrets)
    if (refusal?.ok !== false || refusal.error.code !== 'forbidden' || caller.channel !== 'window' || !mayRead)
      return refusal
    const lines = fieldsOf(this.#schema, this.#after)
      .filter(({ marks }) => marks.includes('address') || (marks.includes('secret') && marks.includes('local')))
      .map(({ path, value }) => commandLine([labelOf(path), path.at(-1) === 'ca' ? 'PEM' : String(value)]))
    if (lines.join().length > PROMPT_CHARACTERS_MAX || /[\p{C}\p{Zl}\p{Zp}]/u.test(lines.join())) return refusal
    return (
      this.#moveRefusal({ ...caller, channel: 'terminal' }, keepsSecrets) ??
      ((await mayRead(lines.join('\n'))) ? null : refusal)
    )
  }

  /** The desktop window may choose a file, but only a terminal may make the console read a secret. */
  #localRefusal({ channel }: Caller): Result<never> | null {
    const refused = fieldsOf(this.#schema, this.changes).filter(
      ({ value, marks }) =>
        value !== null &&
        value !== false &&
        marks.includes('local') &&
        (channel !== 'window' || marks.includes('secret')),
    )
    if (channel === 'terminal' || refused.length === 0) return null
    return fail(
      'forbidden',
      t`${labelsOf(refused.slice(0, 1))} refers to a file, a variable or a command on the console's machine.`,
      t`Set this value in the configuration file, or from the command line on that machine.`,
    )
  }

  #moveRefusal({ channel, access, clusters }: Caller, keepsSecrets: boolean): Result<never> | null {
    const addresses = fieldsOf(this.#schema, this.changes).filter(({ marks }) => marks.includes('address'))
    const isKept = ({ path, value, marks }: Field): boolean =>
      value === STORED
        ? valueAt(this.#before, path) instanceof KeptSecret
        : marks.includes('secret') && valueAt(channel === 'terminal' ? this.#patch : this.changes, path) === undefined
    const moving = fieldsOf(this.#schema, this.#after).filter(
      (field) => isKept(field) && addresses.some((address) => receives(address, field)),
    )
    const namesFile = moving.some(({ marks }) => marks.includes('local'))
    const mayKeep = access === 'admin' && !clusters && (channel === 'terminal' || !namesFile)
    if (moving.length === 0 || (keepsSecrets && mayKeep)) return null
    const refusal = fail(
      mayKeep ? 'secrets-would-move' : 'forbidden',
      t`Changing ${labelsOf(addresses)} could expose the stored ${labelsOf(moving)} to someone else.`,
      joined(t`Enter each secret again, or remove it.`, mayKeep ? KEEP_THEM : undefined),
    )
    return withForm(refusal, { movingSecrets: moving.map(({ path }) => labelOf(path)) })
  }

  async #unsealed(secrets: SecretStore): Promise<Result<Spec>> {
    const values = new Map<string, string>()
    for (const { path, value, marks } of fieldsOf(this.#schema, this.#part)) {
      const kept = valueAt(this.#before, path)
      if (value !== STORED || !(kept instanceof KeptSecret || marks.includes('secret'))) continue
      const secret = kept instanceof KeptSecret ? await kept.read(secrets) : null
      if (secret === null)
        return invalidFields(
          [[labelOf(path), t`The secret is locked or unavailable.`]],
          t`Unlock the saved passwords, or enter the secret again.`,
        )
      values.set(path.join('\0'), secret)
    }
    return ok(
      replaceKeys(this.#part, (key, _value, above) => {
        const secret = values.get([...above, key].join('\0'))
        return secret === undefined ? undefined : { [key]: secret }
      }),
    )
  }
}

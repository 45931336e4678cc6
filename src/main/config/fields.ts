/**
 * Fields that the sections of the configuration file share. A message is a whole sentence, which is shown after the
 * line and the key. It never quotes a value that may be a secret.
 */
import path from 'node:path'
import * as v from 'valibot'
import { messageWithHint } from '#contract/failure'
import { clusterName, SITE_NAME } from '#contract/fields'
import { issueText, saying } from '#contract/issues'
import { marked } from '#contract/marks'
import {
  closestName,
  errorText,
  joined,
  nameKey,
  parseDuration,
  parseTime,
  t,
  TextError,
  textOf,
  type DurationRule,
  type Text,
} from '#core/base'
import { readRegularTextFileSync } from '../text-file'

/** What the values of a file are resolved against. */
export interface Source {
  /** The entry comes from a command, the HTTP API or the window, which may give a secret itself. */
  readonly isRequest?: boolean
  /** The absolute path of the file's directory. */
  readonly directory: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** The declared names by `nameKey`. Null if the file has no `clusters`. */
  readonly clusterNames: ReadonlyMap<string, string> | null
}

/** For a schema that only describes. */
export const ANY_REQUEST: Source = { isRequest: true, directory: '/', environment: {}, clusterNames: null }

/** A resolved secret reference. Each load reads it again. */
export interface Secret {
  readonly value: string
  /** Where it was read from, unless it was given itself. */
  readonly file?: string
  readonly variable?: string
}

const FILE_BYTES_MAX = 1024 * 1024
const PATH_CHARACTERS_MAX = 4_096
/** Each of a fleet's clusters may have the same wrong reference, which would be compared with every name. */
const SUGGESTED_FROM_MAX = 100
const VARIABLE = /^[A-Za-z_]\w{0,255}$/

/** Maps a value. `convert` returns an `Error` for a mistake. */
export const converting = <Input, Output>(convert: (input: Input) => Output | Error | TextError) =>
  v.rawTransform<Input, Output>(({ dataset, addIssue, NEVER }) => {
    const output = convert(dataset.value)
    if (!(output instanceof Error)) return output
    addIssue({ message: saying(errorText(output)) })
    return NEVER
  })

/** The key or the keys that lead to a mistake (null: the object itself), and its message. */
export type KeyMistake = readonly [key: string | readonly (string | number)[] | null, message: Text]

/** Reports mistakes in an object or list, whatever other mistakes it has. So its values may have any type. */
export const checkKeys = <Input>(find: (entries: Readonly<Record<string, unknown>>) => Iterable<KeyMistake>) =>
  v.rawCheck<Input>(({ dataset: { value, issues }, addIssue }) => {
    const hasWrongType = issues?.some(({ kind, path: at }) => kind === 'schema' && at === undefined)
    if (typeof value !== 'object' || value === null || hasWrongType) return
    for (const [keys, message] of find(value as Record<string, unknown>)) {
      const [first, ...rest] = [keys ?? []]
        .flat()
        .map((key): v.UnknownPathItem => ({ type: 'unknown', origin: 'value', input: value, key, value: undefined }))
      addIssue({ message: saying(message), ...(first && { path: [first, ...rest] }) })
    }
  })

/** Requires one of several keys. That `x`, `xFile` and `xEnv` exclude each other is checked for every object. */
export const requireOneOf = <Input>(...keys: readonly string[]) =>
  checkKeys<Input>((entries) =>
    keys.some((key) => key in entries || key.replace(/(File|Env)$/, '') in entries)
      ? []
      : [[null, t`One of ${keys.join(', ')} is required.`]],
  )

/** The message of a union of text and a reference: what is wrong with the alternative that was meant. */
export function textOrReferenceMessage(issue: v.BaseIssue<unknown>): string {
  const meant = issue.issues?.find(({ kind }) => kind !== 'schema')
  return saying(meant ? issueText(meant) : t`Specify a string, { valueFile } or { valueEnv }.`)(issue)
}

/** An optional key with its description. */
export const optional = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  v.exactOptional(required(schema, description))

export const required = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  v.pipe(schema, v.description<v.InferOutput<Schema>, string>(description))

/** Yields an absolute path. */
export const filePath = ({ directory }: Source) =>
  v.pipe(
    marked(v.string(), 'local'),
    v.minLength(1),
    v.maxLength(PATH_CHARACTERS_MAX),
    converting((file: string) =>
      /:\/\/|\p{Cc}|-----BEGIN/u.test(file)
        ? new TextError(t`Specify the path of a file, not its content.`)
        : path.resolve(directory, file),
    ),
  )

function readFile(file: string): string | Error {
  const read = readRegularTextFileSync(file, { bytesMax: FILE_BYTES_MAX })
  return read.ok ? read.value : new TextError(textOf(read.error, 'message'))
}

/** Yields the absolute path and the text of a file, such as a certificate. */
export const textFile = (source: Source) =>
  v.pipe(
    filePath(source),
    converting((file: string) => {
      const text = readFile(file)
      return text instanceof Error ? text : { path: file, text }
    }),
  )

export const secretFile = (source: Source) =>
  v.pipe(
    marked(textFile(source), 'secret'),
    converting(({ path: file, text }: { path: string; text: string }): Secret | Error => {
      const [value, ...others] = text.split('\n').filter((line) => line.trim() !== '')
      if (value === undefined) return new TextError(t`${file} is empty.`)
      return others.length === 0
        ? { value, file }
        : new TextError(t`${file} has several lines of text, but must have only one.`)
    }),
  )

export const secretEnv = ({ environment }: Source) =>
  v.pipe(
    marked(v.string(), 'secret', 'local'),
    converting((name: string): Secret | Error => {
      if (!VARIABLE.test(name)) return new TextError(t`Specify the name of an environment variable, without $.`)
      const value = Object.hasOwn(environment, name) ? environment[name] : undefined
      // Any other spelling may be the secret itself.
      const shown = name === name.toUpperCase() ? ` ${name}` : ''
      return value
        ? { value, variable: name }
        : new TextError(t`The environment variable${shown} is not set, or is empty.`)
    }),
  )

/** A secret that a request gives itself. */
export const secretValue = v.pipe(
  marked(v.string(), 'secret'),
  v.minLength(1),
  v.maxLength(FILE_BYTES_MAX),
  v.transform((value): Secret => ({ value })),
)

type SecretEntries<Name extends string> = Record<
  `${Name}File` | `${Name}Env`,
  v.ExactOptionalSchema<v.GenericSchema<string, Secret>, undefined>
>

/**
 * The optional keys `NAMEFile` and `NAMEEnv`, and in a request `NAME`, to spread into an object. `what` is a noun
 * phrase, such as "the password". `validate` returns the message for a value that is not usable.
 */
export function secretKeys<const Name extends string>(
  source: Source,
  name: Name,
  what: string,
  validate: (value: string) => Text | null = () => null,
): SecretEntries<Name> {
  const valid = converting((secret: Secret) => {
    const message = validate(secret.value)
    return message === null ? secret : new TextError(message)
  })
  return {
    ...(source.isRequest && { [name]: optional(v.pipe(secretValue, valid), `The secret itself: ${what}.`) }),
    [`${name}File`]: optional(v.pipe(secretFile(source), valid), `A file with ${what}, on one line.`),
    [`${name}Env`]: optional(v.pipe(secretEnv(source), valid), `An environment variable with ${what}.`),
  } as unknown as SecretEntries<Name>
}

type GivenSecrets<Name extends string> = Partial<Record<`${NoInfer<Name>}File` | `${NoInfer<Name>}Env`, Secret>>

/** What the `secretKeys` of this name give; undefined if none is there. */
export const secretIn = <const Name extends string>(entries: GivenSecrets<Name>, name: Name): Secret | undefined =>
  entries[`${name}File`] ?? entries[`${name}Env`] ?? (Reflect.get(entries, name) as Secret | undefined)

export const secretOf = <const Name extends string>(entries: GivenSecrets<Name>, name: Name): string | undefined =>
  secretIn(entries, name)?.value

/** Yields milliseconds since 1970. A request may give a span from now; in a file, each load would move that on. */
export const instant = ({ isRequest }: Source) =>
  v.pipe(
    marked(v.string(), 'audited'),
    converting((given: string) => {
      if (!isRequest && !/^\d{4}\D/.test(given)) return new TextError(t`Specify a date, such as 2030-01-31T18:00:00Z.`)
      const parsed = parseTime(given, { nowMs: Date.now(), direction: 'future' })
      return parsed.ok ? parsed.value : new TextError(messageWithHint(parsed.error))
    }),
  )

/** Yields milliseconds. */
export const duration = (rule: DurationRule = {}) =>
  v.pipe(
    marked(v.union([v.string(), v.number()], saying(t`Specify a duration, such as 30s.`)), 'audited'),
    converting((given: string | number) => {
      const parsed = parseDuration(String(given), given === 0 ? { ...rule, bare: 'ms' } : rule)
      return parsed.ok ? parsed.value : new TextError(messageWithHint(parsed.error))
    }),
  )

export const suggestion = (typed: string, names: Iterable<string>): Text | undefined => {
  const closest = closestName(typed, names)
  return closest === undefined ? undefined : t`Did you mean ${closest}?`
}

/** `SITE/NAME`, which only that site could verify. */
const AT_SITE = new RegExp(`^${SITE_NAME}/.`)

/** Yields the name as it is declared. A file without `clusters` may name any attached cluster. */
export const clusterReference = ({ clusterNames, isRequest }: Source, { atSites = false } = {}) =>
  v.pipe(
    marked(clusterName, 'audited'),
    converting((name: string) =>
      clusterNames === null || (atSites && AT_SITE.test(name))
        ? name
        : (clusterNames.get(nameKey(name)) ??
          new TextError(
            joined(
              isRequest ? t`No cluster named ${name} exists.` : t`No cluster named ${name} is declared.`,
              suggestion(name, clusterNames.size > SUGGESTED_FROM_MAX ? [] : clusterNames.values()),
            ),
          )),
    ),
  )

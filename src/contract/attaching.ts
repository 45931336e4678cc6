/** From what people have at hand to a cluster that can be attached. */
import * as v from 'valibot'
import type { Failure } from '../core/base'
import { call } from './define'
import { held, REACH_ERRORS, targetSchema, type Target, type TargetField, type Verification } from './engines'
import { PORT_MAX } from './fields'
import { REACH_CODES } from './reach'

/** What a text says about a cluster. A text may leave any of it open. */
export interface Draft extends Readonly<Partial<Record<TargetField, string>>> {
  readonly engine?: string
  /** A name for the cluster. */
  readonly name?: string
  /** host:port each; a host alone if the engine is open too. */
  readonly endpoints?: readonly string[]
  /** Where the addresses of the members can be looked up, if the text holds none. */
  readonly store?: string
  readonly security?: 'plain' | Verification
  readonly secondPassword?: string
  /** The login to the databases that the members manage. */
  readonly dbUser?: string
  readonly dbPassword?: string
  readonly options?: Readonly<Record<string, string>>
  /** Names of settings that the text holds and Quorate does not use. */
  readonly ignored?: readonly string[]
}

/**
 * A password without a user is that of `defaultUser`. A CA that is given is always used: a mode that verifies nothing
 * then verifies the issuer, as in libpq.
 */
export function targetOfDraft(draft: Draft, defaultUser?: string): Target {
  const { ca: given, ...rest } = draft
  // From libpq 16, this word means the system's authorities, and implies full verification.
  if (given === 'system') return targetOfDraft({ ...rest, security: 'full' }, defaultUser)
  const {
    engine,
    endpoints = [],
    security = 'plain',
    ca = null,
    certificate = null,
    key = null,
    serverName = null,
    password,
    secondPassword,
    options,
  } = draft
  const user = draft.user ?? ((password ?? secondPassword) === undefined ? undefined : defaultUser)
  const verify = security === 'none' && ca !== null ? 'ca' : security
  return {
    ...(engine !== undefined && { engine }),
    endpoints: [...endpoints],
    tls: verify === 'plain' ? null : { ca, certificate, key, serverName, ...(verify !== 'full' && { verify }) },
    auth:
      user === undefined
        ? null
        : { user, password: password ?? '', ...(secondPassword !== undefined && { secondPassword }) },
    ...(options && { options: { ...options } }),
    ...(draft.dbUser !== undefined && { dbAuth: { user: draft.dbUser, password: draft.dbPassword ?? '' } }),
  }
}

/** Stands in a pasted text in place of a secret. */
export const MASK = '••••••'
export const PASTED_CHARACTERS_MAX = 16 * 1024

export interface Understood {
  readonly draft: Omit<Draft, 'password' | 'secondPassword' | 'dbPassword'>
  /** Why the text cannot be used; null if nothing is wrong with it. */
  readonly failure: Failure | null
  /** The text with a mask in place of each secret. It can be changed and sent again, with `held`. */
  readonly masked: string
  /** The id under which the console holds the secrets; null if the text has none. */
  readonly held: string | null
  /** One of the secrets is the password of the cluster. */
  readonly hasPassword: boolean
}

export interface Recognised {
  /** Null if the port answers as no engine that Quorate knows. */
  readonly engine: string | null
  readonly endpoint: string
  readonly isSecure: boolean
}

/** An engine on a host. */
export interface Finding {
  readonly engine: string
  /** As the host sees it. Null if no port answered. */
  readonly endpoint: string | null
  /** The port said itself which engine it is. */
  readonly answers: boolean
  readonly isSecure: boolean
  readonly hasProcess: boolean
  /** Its configuration; null if none was seen. */
  readonly file: string | null
}

/** A host may ask for a password, or for trust in its key. */
export const THROUGH_HOST_TIMEOUT_MS = 3 * 60_000

const { via, sshConfig, tls } = targetSchema.entries
const text = v.pipe(v.string(), v.maxLength(PASTED_CHARACTERS_MAX))
const hostOrEndpoint = v.pipe(
  v.string(),
  v.maxLength(300),
  v.regex(/^(\[[0-9a-fA-F:.%]+\]|[^\s:/@]+)(:\d{1,5})?$/),
  v.check((each) => Number(/:(\d+)$/.exec(each)?.[1] ?? 0) <= PORT_MAX),
)

export const attachingContract = {
  /** Reads an address, a command line, variables or a configuration file. Runs nothing, and connects to nobody. */
  'engines.understand': call<Understood>()(v.object({ text, held }), []),
  /** The endpoints of the members, from the `store` that a text names. */
  'engines.locate': call<readonly string[]>()(
    v.object({ text, held, via, sshConfig }),
    [...REACH_ERRORS],
    THROUGH_HOST_TIMEOUT_MS,
  ),
  /** Asks a port which engine it is. Sends no password. */
  'engines.recognise': call<Recognised>()(
    v.object({ endpoint: hostOrEndpoint, tls, via, sshConfig }),
    [...REACH_ERRORS],
    THROUGH_HOST_TIMEOUT_MS,
  ),
  /** What runs on a host, those that answer first. */
  'engines.survey': call<readonly Finding[]>()(
    v.object({ via: via.wrapped, sshConfig }),
    [...REACH_CODES],
    THROUGH_HOST_TIMEOUT_MS,
  ),
} as const

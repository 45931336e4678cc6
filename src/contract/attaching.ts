/** From what people have at hand to a cluster that can be attached. */
import type { Target, TargetField, Verification } from './engines'

/** What a text says about a cluster. A text may leave any of it open. */
export interface Draft extends Readonly<Partial<Record<TargetField, string>>> {
  readonly engine?: string
  /** A name for the cluster. */
  readonly name?: string
  /** host:port each; a host alone if the engine is open too. */
  readonly endpoints?: readonly string[]
  readonly security?: 'plain' | Verification
  readonly options?: Readonly<Record<string, string>>
  /** Names of settings that the text holds and Quorate does not use. */
  readonly ignored?: readonly string[]
}

/** A password without a user is that of `defaultUser`. Whoever gives a CA wants it used: a mode that verifies nothing then verifies the issuer, as in libpq. */
export function targetOfDraft(draft: Draft, defaultUser?: string): Target {
  const { engine, endpoints = [], security = 'plain', ca = null, certificate = null, key = null, serverName = null, password, options } = draft
  const user = draft.user ?? (password === undefined ? undefined : defaultUser)
  const verify = security === 'none' && ca !== null ? 'ca' : security
  return {
    ...(engine !== undefined && { engine }), endpoints: [...endpoints],
    tls: verify === 'plain' ? null : { ca, certificate, key, serverName, ...(verify !== 'full' && { verify }) },
    auth: user === undefined ? null : { user, password: password ?? '' }, ...(options && { options: { ...options } }),
  }
}

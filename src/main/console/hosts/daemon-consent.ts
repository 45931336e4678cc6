/** A Docker socket gives root on its machine, so each daemon must be named or approved before its first use. */
import * as v from 'valibot'
import { bySurface, fail, ok, t, type Result } from '#core/base'
import type { DaemonName } from '#main/docker'
import { isLocalUser, type Caller } from '#wire/handlers'
import type { OpenDocument } from '../platform/data-directory'

const schema = v.array(v.object({ daemon: v.string(), sshConfig: v.optional(v.string()) }))

/** Asks outside any page. Only the desktop app can. */
type Confirm = (lines: string, host: undefined, purpose: 'containers') => Promise<boolean>

export interface DaemonConsent {
  readonly isAllowed: (name: DaemonName) => boolean
  /** Replaces those that the configuration file names. */
  declare(names: readonly DaemonName[]): void
  /** A request from this machine's terminal is consent. The desktop app asks once for each daemon. */
  request(name: DaemonName, caller: Caller): Promise<Result<null, 'not-approved'>>
}

export function openDaemonConsent(open: OpenDocument, confirm: Confirm | undefined): DaemonConsent {
  const stored = open('allowed-daemons.json', schema, [])
  let declared: readonly DaemonName[] = []
  let isPrompting = false
  const isAmong = (all: readonly DaemonName[], { daemon, sshConfig }: DaemonName): boolean =>
    all.some((each) => each.daemon === daemon && each.sshConfig === sshConfig)
  const prompt = async ({ daemon, sshConfig = '' }: DaemonName): Promise<boolean> => {
    if (confirm === undefined || isPrompting || /[\p{C}\p{Zl}\p{Zp}]/u.test(daemon + sshConfig)) return false
    isPrompting = true
    return confirm(`${daemon}\n${sshConfig}`.trim(), undefined, 'containers').finally(() => (isPrompting = false))
  }
  return {
    isAllowed: (name) => isAmong(stored.get(), name) || isAmong(declared, name),
    declare: (names) => void (declared = names),
    async request(name, caller) {
      const { channel } = caller
      const isKnown = isAmong(stored.get(), name)
      const isApproved = isLocalUser(caller) && (isKnown || channel === 'terminal' || (await prompt(name)))
      if (isApproved && !isKnown) stored.set([...stored.get(), name])
      if (isApproved) return ok(null)
      return fail(
        'not-approved',
        t`Access to Docker was not approved. This access is equivalent to root access on the Docker host.`,
        bySurface(
          'Run the command on the server itself, or use its configuration file.',
          t`Approve the access when the desktop app prompts you. On a server, access can be allowed only on the command line or in the configuration file.`,
        ),
      )
    },
  }
}

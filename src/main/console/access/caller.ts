/** Who calls the console. */
import { userInfo } from 'node:os'
import { roleOf, type accessContract } from '#contract/access'
import { ok } from '#core/base'
import { isLocalUser, type Caller, type Handlers } from '#wire/handlers'
import { namesSeenBy } from './seen-by'

function systemUser(): string {
  try {
    return userInfo().username
  } catch {
    // In a container, the user may have no entry in the password database.
    return `uid ${String(process.getuid?.())}`
  }
}

/** Only the user that runs the console can open its channels, so each of them has full access. */
export const localCaller = (channel: Caller['channel']): Caller => ({
  name: `${systemUser()} (${channel})`,
  access: 'admin',
  channel,
})

export const accessHandlers = (
  describe: Parameters<typeof namesSeenBy>[1],
): Handlers<Pick<typeof accessContract, 'access.caller'>> => ({
  'access.caller': (_input, { caller }) =>
    ok({
      name: caller.name,
      role: roleOf(caller.access),
      clusters: caller.clusters ? namesSeenBy(caller, describe) : null,
      sites: caller.sites ?? [],
      isSignedIn: !isLocalUser(caller),
    }),
})

/** Turns the target and the flags of `cluster setup` into a request. */
import path from 'node:path'
import { targetOfDraft } from '#contract/attaching'
import { isPlace, type SetupRequest } from '#contract/setup'
import { isContainerAddress, KUBERNETES_SCHEME, lookUpCluster } from '#core/base'
import { routeOf } from '#console/engines/containers/scan'
import { passwordFilesOf, requiresPassword, withAbsolutePaths } from '../attached-clusters'
import type { Context } from '../context'
import { withDetectedEngine } from '../detect-address'
import { engineTokenFile } from '../engine-token'
import { abort, must } from '../outcome'
import { readPassword } from '../password-file'
import { isRemote } from '../running-console'
import { readTarget, type TargetFlags } from '../target'
import { kubeconfigOf, withNamedContext } from '../tunnels'

export interface SetupFlags extends TargetFlags {
  readonly operations?: true
  readonly grantRoot?: true
  readonly resetLogins?: true
  readonly canary?: true
  readonly activity?: true
  readonly userstat?: true
  readonly entry?: readonly string[]
  readonly yes?: true
  readonly skipHosts?: true
  readonly pick?: string
  readonly adminUser?: string
  readonly adminPasswordFile?: string
  readonly loginPrefix: string
  readonly passwordDir?: string
  readonly script?: true
  readonly yaml?: true
}

/** The logins and certificates for a cluster whose engine is not known yet. */
async function givenTarget(flags: SetupFlags, environment: NodeJS.ProcessEnv): Promise<SetupRequest['target']> {
  const { ca, cert: certificate, key, serverName, user, dbUser, via, sshConfig } = flags
  const password = must(await readPassword(flags.passwordFile)) ?? (user && environment['QUORATE_PASSWORD'])
  const secondPassword = must(await readPassword(flags.secondPasswordFile))
  const dbPassword = must(await readPassword(flags.dbPasswordFile))
  if ((engineTokenFile(flags) ?? password) !== undefined && user === undefined)
    abort('usage', 'A password requires a user.', 'Specify the user with --user NAME. For a token, specify an address.')
  if (dbPassword !== undefined && dbUser === undefined)
    abort('usage', 'A database password requires a user.', 'Specify the user with --db-user NAME.')
  const security = (ca ?? certificate ?? serverName) === undefined ? 'plain' : 'full'
  const given = Object.entries({
    ca,
    certificate,
    key,
    serverName,
    user,
    password,
    secondPassword,
    dbUser,
    dbPassword,
    via,
  })
  return {
    ...withAbsolutePaths(targetOfDraft({ security, ...Object.fromEntries(given.filter(([, value]) => value)) })),
    ...(sshConfig !== undefined && { sshConfig: path.resolve(sshConfig) }),
    ...(flags.map && { addressMap: [...flags.map] }),
    ...kubeconfigOf({ via: KUBERNETES_SCHEME }, flags.kubeconfig, environment),
  }
}

/** The daemon is that of this terminal, whichever console runs the setup. */
async function containersOf(
  address: string,
  { via, daemon, relay, envPasswords }: SetupFlags,
  environment: NodeJS.ProcessEnv,
) {
  const { compose } = must(await routeOf({ address, ...(via && { via }), ...(daemon && { daemon }) }, environment))
  return {
    ...(compose.daemon && { daemon: compose.daemon }),
    ...(relay && { relay }),
    usePasswords: envPasswords === true,
  }
}

export async function requestOf(
  context: Context<SetupFlags>,
  typed: string,
  environment: NodeJS.ProcessEnv,
): Promise<SetupRequest> {
  const { flags, call } = context
  const common = {
    passwordFiles: isRemote() ? {} : passwordFilesOf(flags),
    ...(flags.pick !== undefined && { choice: flags.pick }),
  }
  const cluster = lookUpCluster(await call('clusters.list', {}), typed)
  if (cluster !== undefined || isPlace(typed))
    return {
      ...common,
      ...(cluster ? { clusterId: cluster.id } : { place: typed }),
      ...(isContainerAddress(typed) && { containers: await containersOf(typed, flags, environment) }),
      target: await givenTarget(flags, environment),
    }
  const text = must(await withDetectedEngine(typed, flags, flags.data, environment))
  // Here the SSH configuration is also for the members' hosts, so it needs no --via.
  const { sshConfig, ...ofAddress } = flags
  const read = must(await readTarget(text, ofAddress, environment))
  if (read.kind !== 'address') abort('not-found', 'The target is neither a cluster, a host nor an address.')
  const target = {
    ...withAbsolutePaths(isRemote() ? read.target : await withNamedContext(read.target)),
    ...(sshConfig !== undefined && { sshConfig: path.resolve(sshConfig) }),
  }
  const auth = read.ifAsked && (await requiresPassword(context, target)) ? read.ifAsked : target.auth
  return { ...common, target: { ...target, auth } }
}

/** Finds host commands that would stop or start another member, of any cluster. Pure. */
import { factOf, reportedDirectoryOf } from '#contract/member-facts'
import type { ControlledService } from '#contract/operation-settings'
import { remedy, t } from '#core/base'
import { sshHostOf } from '#core/observe'
import { ofKind } from '../effects'
import { addressOf, splitEndpoint } from '../repair/address'
import { reactivationBy } from '../restart/transition'
import { memberName } from '../verb'
import { failureOf, labelOf, readingOf, type GateFinding, type Rule, type Server, type Situation } from './situation'

const wordsOf = (command: string): string[] =>
  command.split(/[\s'"=;:()]+/).map((word) => word.replace(/\.service$/, ''))

/** The server's own word comes first, since the settings are what is being checked. */
export const directoryOf = ({ report, service }: Server): string | undefined =>
  reportedDirectoryOf(service, report) ?? (service && factOf(service, 'dataDir'))

/** The words by which a command can name a member. Debian names a PostgreSQL cluster by the end of its directory. */
function marksOf(server: Server): string[] {
  const directory = directoryOf(server)?.replace(/\/+$/, '')
  const [, version, cluster] = /\/(\d+)\/([^/]+)$/.exec(directory ?? '') ?? []
  return [
    splitEndpoint(server.endpoint).port,
    directory,
    server.service?.unit?.replace(/\.service$/, ''),
    server.service?.container,
    ...(cluster ? [cluster, `${version}/${cluster}`, `${version}-${cluster}`] : []),
  ].flatMap((mark) => mark || [])
}

/** Debian's `postgresql.service` stops all of `postgresql@VERSION-NAME`. Other packages' instances stand alone. */
function stopsAllInstances(command: string, { service }: Server): boolean {
  const templates = wordsOf(`${service?.unit ?? ''} ${service?.stop ?? ''}`).flatMap(
    (word) => /^([\w.-]+)@\d+-/.exec(word)?.[1] ?? [],
  )
  return /\b(systemctl|service)\b/.test(command) && wordsOf(command).some((word) => templates.includes(word))
}

const clientPortOf = ({ report, endpoint }: Server): string => splitEndpoint(report?.clientAddress ?? endpoint).port

/** Of two on one host. A server may be attached twice, such as through its manager and directly. */
export const isSameServer = (one: Server, other: Server): boolean =>
  one.endpoint === other.endpoint || (one.kind !== other.kind && clientPortOf(one) === clientPortOf(other))

function namesOther(own: Server, service: ControlledService, other: Server): boolean {
  const isPeer = own.clusterId === other.clusterId
  const isAtItsAddress = splitEndpoint(own.endpoint).host === splitEndpoint(other.endpoint).host
  const isOnItsHost = other.service ? sshHostOf(other.service.host) === sshHostOf(service.host) : isAtItsAddress
  if (isPeer && !isOnItsHost) return false
  // Members of different clusters are often both named after their host.
  const allMarksOf = (server: Server): string[] => [...marksOf(server), ...(isPeer ? [server.name] : [])]
  const names = (command: string, server: Server, rival: Server): boolean => {
    const marks = allMarksOf(server).filter((mark) => !allMarksOf(rival).includes(mark))
    const words = wordsOf(command).flatMap((word) => [word, word.replace(/.*@/, '')])
    return words.some((word) => marks.some((mark) => `${word}/`.startsWith(`${mark}/`)))
  }
  const isAstray = (command: string): boolean => names(command, other, own) && !names(command, own, other)
  const isShared = (kind: 'stop' | 'start'): boolean =>
    service[kind] === other.service?.[kind] &&
    (isAtItsAddress || !isPeer) &&
    (names(service[kind], other, own) || !names(service[kind], own, other))
  return (
    isAstray(service.stop) ||
    // A replica's start command may name the port of its source.
    isAstray(service.start.replace(/[\s:=]\d+\b/g, ' ')) ||
    isShared('stop') ||
    isShared('start') ||
    stopsAllInstances(service.stop, other)
  )
}

function whyNotOwn(memberId: string, { cluster, hosts }: Situation): GateFinding[] {
  const host = hosts.get(memberId)
  const service = cluster.services[memberId]
  const own = host?.servers.find(({ clusterId, id }) => clusterId === cluster.info.id && id === memberId)
  if (host === undefined || service === undefined || own === undefined) return []
  // Nobody has typed the commands of a container.
  if (service.daemon !== undefined) return []
  const addresses = readingOf(host)?.addresses
  const isHere = (id: string): boolean => addresses?.includes(addressOf(cluster, id).host) === true
  const isOnWrongHost = addresses !== undefined && !isHere(memberId)
  const resident = cluster.moment.expected.find(
    ({ id }) =>
      id !== memberId &&
      isOnWrongHost &&
      ((isHere(id) && !/^(localhost|127\.|::1)/.test(addressOf(cluster, id).host)) ||
        (cluster.services[id]?.host === service.host && cluster.services[id]?.stop === service.stop)),
  )
  const named = host.servers.find(
    (each) =>
      each !== own && (each.clusterId === own.clusterId || !isSameServer(own, each)) && namesOther(own, service, each),
  )
  const peerName = resident?.name ?? (named?.clusterId === own.clusterId ? named.name : undefined)
  const other = peerName ?? (named && labelOf([named]))
  if (other === undefined) {
    const reactivation = reactivationBy(readingOf(host)?.sockets ?? [], service)
    return reactivation ? [reactivation] : failureOf(host)
  }
  const name = memberName(cluster, memberId)
  return [
    {
      message: t`The host or the commands configured for ${name} belong to ${other}.`,
      advice: t`Correct the host commands ${remedy.with('cluster service')}`,
    },
  ]
}

export const OWN_COMMANDS: Rule = {
  code: 'own-commands',
  text: t`The host commands do not target another member`,
  concerns: ({ kind }) => kind === 'runs-commands',
  whyNot: (effects, situation) =>
    [...new Set(ofKind(effects, 'runs-commands').map(({ memberId }) => memberId))].flatMap((id) =>
      whyNotOwn(id, situation),
    ),
}

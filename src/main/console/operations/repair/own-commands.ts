/** Finds host commands that would stop or start another member. */
import { dataDirectoryOf } from '../../../../contract/operation-settings'
import { shellQuote } from '../../../ssh/shell'
import { mergeConditions } from '../restart/hand-over'
import { memberName, text, type ClusterSnapshot, type Condition } from '../verb'
import { HAS_ADDRESS } from './shell'
import { HOST_TIMEOUT_MS } from './steps'

export function addressOf({ moment }: ClusterSnapshot, memberId: string): { host: string; port: string } {
  const endpoint = moment.expected.find(({ id }) => id === memberId)?.endpoint ?? ''
  const [, host = '', port = ''] = /^(?:\w+:\/\/)?\[?(.*?)\]?(?::(\d+))?$/.exec(endpoint) ?? []
  return { host, port }
}

/** The words by which a command can name a member. */
function marksOf(cluster: ClusterSnapshot, id: string): string[] {
  const { moment, lastResponses = [], services } = cluster
  const reports = [...moment.observations, ...lastResponses].filter(({ nodeId }) => nodeId === id)
  const [service, reported] = [services[id], reports.map(({ extras }) => extras['data_directory']).find(Boolean)]
  return [
    memberName(cluster, id),
    addressOf(cluster, id).port,
    reported ?? (service && dataDirectoryOf(service)),
    service?.unit,
    service?.container,
  ].flatMap((mark) => (typeof mark === 'string' && mark !== '' ? mark.replace(/\/+$|\.service$/, '') : []))
}

function namesOther(cluster: ClusterSnapshot, id: string, otherId: string): boolean {
  const [own, other] = [cluster.services[id], cluster.services[otherId]]
  const isOnItsHost = other
    ? other.host === own?.host
    : addressOf(cluster, id).host === addressOf(cluster, otherId).host
  if (own === undefined || !isOnItsHost) return false
  const names = (command: string, memberId: string): boolean =>
    command
      .split(/[\s'"=;:()]+/)
      .some((word) =>
        marksOf(cluster, memberId).some((mark) => `${word.replace(/\.service$/, '')}/`.startsWith(`${mark}/`)),
      )
  // A replica's start command may name the port of its source.
  const start = own.start.replace(/[\s:=]\d+\b/g, ' ')
  const isAstray = (command: string): boolean => names(command, otherId) && !names(command, id)
  const isShared = (kind: 'stop' | 'start'): boolean =>
    own[kind] === other?.[kind] &&
    addressOf(cluster, id).host === addressOf(cluster, otherId).host &&
    (names(own[kind], otherId) || !names(own[kind], id))
  return isAstray(own.stop) || isAstray(start) || isShared('stop') || isShared('start')
}

export function ownCommandsCondition<Control>(cluster: ClusterSnapshot, memberId: string): Condition<Control> {
  const [name, { expected }, service] = [memberName(cluster, memberId), cluster.moment, cluster.services[memberId]]
  const asked = expected.map(
    ({ id }, i) => `has_address ${shellQuote(addressOf(cluster, id).host || '-')} && echo has ${i}`,
  )
  const command = [HAS_ADDRESS, ...asked].join('\n')
  return {
    code: 'own-commands',
    text: text(`The host commands of ${name} point at no other member`, `${name} 的主机命令未指向其他成员`),
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    async check(context) {
      const lines = (await context.shell(memberId, command)).output.split('\n')
      const here = expected.filter((_, i) => lines.includes(`has ${i}`))
      const isHere = here.some(({ id }) => id === memberId)
      const isThere = (id: string): boolean =>
        (here.some((each) => each.id === id) && !/^(localhost|127\.|::1)/.test(addressOf(cluster, id).host)) ||
        (cluster.services[id]?.host === service?.host && cluster.services[id]?.stop === service?.stop)
      const other = expected.find(
        ({ id }) => id !== memberId && (namesOther(cluster, memberId, id) || (!isHere && isThere(id))),
      )
      if (other === undefined) return null
      return {
        message: text(
          `The host or the commands of ${name} are those of ${other.name}.`,
          `${name} 的主机或命令属于 ${other.name}。`,
        ),
        advice: text('Correct them with: quorate cluster service', '请用 quorate cluster service 更正。'),
      }
    },
  }
}

/** The same for several members, as one condition. */
export const allOwnCommands = <Control>(cluster: ClusterSnapshot, ids: readonly string[]): Condition<Control>[] =>
  mergeConditions(ids.map((id) => ownCommandsCondition<Control>(cluster, id))).map((each) => ({
    ...each,
    text: text('The host commands point at no other member', '主机命令未指向其他成员'),
  }))

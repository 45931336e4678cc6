/** Why Kubernetes ended a pod. To its container, that is an ordinary stop, and its log goes with the pod. */
import * as v from 'valibot'
import { t } from '#core/base'
import type { ApiClient, PodFate, PodReference } from '#main/kubernetes'
import { runtimeLines, terminationLine, type LogLine } from './log-source'

const EVENTS_MAX = 200
const text = v.nullish(v.string(), '')
const eventsSchema = v.object({
  items: v.nullish(
    v.array(
      v.object({
        involvedObject: v.object({ name: text }),
        ...v.entriesFromList(['type', 'reason', 'message', 'lastTimestamp', 'eventTime'], text),
      }),
    ),
    [],
  ),
})

/** The time is in whole seconds, and the end follows the last line. */
export const endOf = ({ finishedAtMs }: PodFate['terminations'][number]): number => finishedAtMs + 999

/** Only the container that has the member's port counts, or else the first. */
export function fateLines({ deletedAtMs, eviction, terminations, containers }: PodFate, port: number): LogLine[] {
  const container = containers.find(({ ports }) => ports.includes(port)) ?? containers[0]
  const ends = terminations.filter((each) => each.container === container?.name)
  return [
    ...(eviction
      ? runtimeLines(eviction.atMs || Math.max(0, ...ends.map(endOf)), { msg: 'Pod evicted', reason: eviction.reason })
      : runtimeLines(deletedAtMs, { msg: 'Pod deleted' })),
    ...ends.map((each) => terminationLine(endOf(each), each.exitCode, each.reason)),
  ]
}

/** The events of all pods that have had this name. They only add to the log, so a refusal is no failure of that. */
export async function eventLines(
  client: Pick<ApiClient, 'get'>,
  { namespace, name }: Pick<PodReference, 'namespace' | 'name'>,
): Promise<LogLine[]> {
  const selector = encodeURIComponent(`involvedObject.kind=Pod,involvedObject.name=${name}`)
  const path = `/api/v1/namespaces/${namespace}/events?fieldSelector=${selector}&limit=${EVENTS_MAX}`
  const listed = await client.get({ path, privilege: t`list events in namespace ${namespace}` }, eventsSchema)
  return (listed.ok ? listed.value.items : [])
    .filter(({ involvedObject }) => involvedObject.name === name)
    .flatMap(({ type, reason, message, lastTimestamp, eventTime }) =>
      runtimeLines(Date.parse(lastTimestamp || eventTime), {
        ...(type === 'Normal' && { level: 'info' }),
        msg: `Event ${reason}: ${message}`,
      }),
    )
}

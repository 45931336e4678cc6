/** The output of a member's container in a pod, and of the one that ran before it. */
import * as v from 'valibot'
import { localize, ok, t } from '#core/base'
import { podFateSchema, type ApiClient, type ApiFailure, type PodReference } from '#main/kubernetes'
import { readText } from '#main/kubernetes/client'
import { endOf, eventLines, fateLines } from './pod-fate'
import { shifted, unreadable, type LogLine, type RawLog, type Selection } from './log-source'
import { limitsOf, readTail, type Tail } from './log-tail'

const podsSchema = v.object({ items: v.nullish(v.array(podFateSchema), []) })

export interface MemberPod extends Pick<PodReference, 'namespace' | 'name' | 'port' | 'deleted'> {
  readonly stableHost?: string | null
  readonly client: Pick<ApiClient, 'get' | 'stream' | 'refusal'>
}

const refused = (name: string, { code, message, hint, localized }: ApiFailure): RawLog =>
  unreadable('pod', name, {
    code: code === 'no-rights' ? 'permission' : code === 'unreachable' ? code : 'failed',
    message,
    ...(hint && { hint }),
    ...(localized && { localized }),
  })

export async function readPod(
  { client, namespace, name, port, deleted }: MemberPod,
  selection: Selection,
  offsetMs: number,
  signal: AbortSignal,
): Promise<RawLog[]> {
  const range = shifted(selection, offsetMs)
  const { sinceMs, untilMs } = range
  const pods = `/api/v1/namespaces/${namespace}/pods`
  const listed = await client.get(
    { path: `${pods}?fieldSelector=metadata.name%3D${name}`, privilege: `list pods in namespace ${namespace}` },
    podsSchema,
  )
  if (!listed.ok) return [refused(name, listed.error)]
  const pod = listed.value.items.find((each) => each.name === name)
  const container = pod?.containers.find(({ ports }) => ports.includes(port)) ?? pod?.containers[0]
  const fates = [deleted, pod?.uid === deleted?.uid ? undefined : pod].filter((each) => each !== undefined)
  const ofKubernetes = async (): Promise<LogLine[]> => [
    ...fates.flatMap((each) => fateLines(each, port)),
    ...(await eventLines(client, { namespace, name })),
  ]
  if (container === undefined) {
    const problem = { code: 'missing', ...localize({ message: t`The pod was deleted, along with its log.` }) } as const
    return [{ ...unreadable('pod', name, problem), offsetMs, lines: await ofKubernetes() }]
  }
  const previous = pod?.terminations.find((each) => each.container === container.name && each.isPrevious)

  const read = async (isPrevious: boolean): Promise<RawLog[]> => {
    if (isPrevious && (!previous || endOf(previous) < sinceMs)) return []
    const query = new URLSearchParams({
      container: container.name,
      timestamps: 'true',
      sinceTime: `${new Date(Math.max(0, sinceMs)).toISOString().slice(0, 19)}Z`,
      ...(isPrevious && { previous: 'true' }),
      ...(untilMs === null && { tailLines: String(limitsOf(range).linesMax) }),
    })
    const request = {
      path: `${pods}/${name}/log?${query.toString()}`,
      privilege: t`get pods/log in namespace ${namespace}`,
    }
    const tail = await client.stream<Tail>(
      request,
      async (body, { statusCode = 0 }) =>
        statusCode === 200
          ? ok(await readTail(body, range))
          : { ok: false, error: client.refusal(request, statusCode, await readText(body)) },
      signal,
    )
    const label = `${name}/${container.name}${isPrevious ? ' (previous)' : ''}`
    const log = tail.ok ? tail.value : refused(label, tail.error)
    const added = isPrevious ? [] : await ofKubernetes()
    return [{ ...log, kind: 'pod', name: label, offsetMs, lines: [...log.lines, ...added] }]
  }
  return (await Promise.all([read(true), read(false)])).flat()
}

/** The calls and streams about all clusters, with what the mirrors hold added. None of them uses a link. */
import { SECTIONS, type ClusterStatus } from '#contract/clusters'
import type { ConsoleContract } from '#contract/console'
import { openPartsIn } from '#contract/incident-groups'
import { isClusterSilenced, isOnlySlow, rankOf, sectionOf, withOpenRecords } from '#contract/ranking'
import { isSilenceActive } from '#contract/silences'
import { siteOf } from '#contract/sites'
import { diff, ok, type Result } from '#core/base'
import { compareConditions, conditionOf } from '#core/observe'
import type { StreamSink, Handlers } from '#wire/handlers'
import { formatFor, formatInEnglish } from '../engines/messages'
import type { Mirror } from './mirror'
import type { Feed, OpenSite, SitesView } from './sites'

type Opened<Code extends string> = Result<() => void, Code>
type OwnStream<Payload, Code extends string> = (
  input: Record<string, never>,
  sink: StreamSink<Payload>,
) => Opened<Code> | Promise<Opened<Code>>

function alsoClosing<Code extends string>(opened: Opened<Code>, subscribe: () => () => void): Opened<Code> {
  if (!opened.ok) return opened
  const unsubscribe = subscribe()
  return ok(() => {
    unsubscribe()
    opened.value()
  })
}

/** A frozen payload goes to many viewers. They get the same frozen result, so that it too is encoded once. */
function sharingResult<Payload, Items>(merge: (payload: Payload, items: Items) => Payload): typeof merge {
  let last: { readonly payload: Payload; readonly items: Items; readonly merged: Payload } | undefined
  return (payload, items) => {
    if (!Object.isFrozen(payload)) return merge(payload, items)
    if (last === undefined || last.payload !== payload || diff(last.items, items) !== undefined)
      last = { payload, items, merged: Object.freeze(merge(payload, items)) }
    return last.merged
  }
}

function statusRowsOf(sites: SitesView, site: OpenSite, atMs: number): ClusterStatus[] {
  const { link, mirror } = site
  const silences = link.isUp ? mirror.silences.filter((each) => isSilenceActive(each, atMs)) : []
  const alerts = link.isUp ? mirror.alerts.filter(({ phase }) => phase === 'firing') : []
  const incidents = link.isUp ? [...mirror.incidents.values()] : []
  return mirror.clusters.map((cluster) => {
    const open = {
      alerts: alerts.filter(({ clusterId }) => clusterId === cluster.id),
      incidents: openPartsIn(incidents, cluster.id),
    }
    const own = sites.statusOf(site, cluster.id)
    const status = withOpenRecords(own, open)
    const { state, writes, need } = status
    const isSilenced = need !== 'well' && isClusterSilenced(cluster.id, silences, open)
    const { canLose = null, evidence = 'none' } = (link.isUp ? mirror.summaries.get(cluster.id) : undefined) ?? {}
    return {
      cluster,
      section: sectionOf({ ...rankOf(status), cluster, isSilenced }),
      condition: conditionOf(status),
      text: formatFor(cluster, status.sentence),
      hasOpenIncident: open.incidents.length > 0,
      ...(isOnlySlow(own, open) && { isOnlySlow: true }),
      summary: { state, writes, need, sentence: formatInEnglish(status.sentence), canLose, evidence },
    }
  })
}

const worstFirst = (one: ClusterStatus, other: ClusterStatus): number =>
  SECTIONS.indexOf(one.section) - SECTIONS.indexOf(other.section) ||
  compareConditions(one.condition ?? 'unknown', other.condition ?? 'unknown')

export function mergedHandlers(sites: SitesView, own: Handlers<ConsoleContract>): Partial<Handlers<ConsoleContract>> {
  const ofAll = <Item>(pick: (mirror: Mirror) => readonly Item[]): Item[] =>
    sites.all().flatMap(({ mirror }) => pick(mirror))

  /** For a stream whose every item replaces the last. */
  const withList = <Payload, Item, Code extends string>(
    open: OwnStream<Payload, Code>,
    ofSites: () => readonly Item[],
    merge: (payload: Payload, items: readonly Item[]) => Payload,
  ): OwnStream<Payload, Code> => {
    const mergeOnce = sharingResult(merge)
    return async (input, sink) => {
      let [last, items]: [Payload | null, readonly Item[]] = [null, ofSites()]
      const push = (payload: Payload): void => sink.push(mergeOnce((last = payload), (items = ofSites())))
      return alsoClosing(await open(input, { ...sink, push }), () =>
        sites.changes.subscribe(() => {
          if (last !== null && diff(items, ofSites()) !== undefined) push(last)
        }),
      )
    }
  }
  const concat = <Item>(first: readonly Item[], second: readonly Item[]): readonly Item[] => [...first, ...second]

  /** For a stream that starts with the current items, and then publishes each change. */
  const withItems =
    <Item, Code extends string>(
      open: OwnStream<Item, Code>,
      current: () => readonly Item[],
      changes: Feed<Item>,
      keyOf: (item: Item) => string,
    ): OwnStream<Item, Code> =>
    async (input, sink) =>
      alsoClosing(await open(input, sink), () => {
        const push = (item: Item): void => sink.push(item, keyOf(item))
        for (const item of current()) push(item)
        return changes.subscribe(push)
      })

  return {
    'clusters.watch': withList(own['clusters.watch'], () => ofAll(({ clusters }) => clusters), concat),
    'health.watch': withList(own['health.watch'], () => sites.alerts(), concat),
    'silences.watch': withList(own['silences.watch'], () => ofAll(({ silences }) => silences), concat),
    'prometheus.watch': withList(
      own['prometheus.watch'],
      () => ofAll(({ prometheusSources }) => prometheusSources),
      (update, sources) => ({ ...update, sources: concat(update.sources, sources) }),
    ),
    'incidents.watch': withItems(
      own['incidents.watch'],
      () => ofAll(({ incidents }) => incidents.values().filter(({ untilMs }) => untilMs === null)),
      sites.incidents,
      ({ id }) => id,
    ),
    'operations.watch': withItems(
      own['operations.watch'],
      () => ofAll(({ runs }) => runs.values()),
      sites.runs,
      ({ plan }) => plan.id,
    ),
    'clusters.order': ({ clusterIds }, context) =>
      own['clusters.order']({ clusterIds: clusterIds.filter((id) => siteOf(id) === null) }, context),
    'clusters.status': async (input, context) => {
      const [report] = await Promise.all([own['clusters.status'](input, context), sites.tried()])
      if (!report.ok || sites.all().length === 0) return report
      const rows = sites.all().flatMap((site) => statusRowsOf(sites, site, report.value.atMs))
      return ok({ ...report.value, clusters: [...report.value.clusters, ...rows].sort(worstFirst) })
    },
    'incidents.list': async (query, context) => {
      const [listed, { clusterId, fromMs, toMs, limit }] = [await own['incidents.list'](query, context), query]
      if (!listed.ok || clusterId !== null) return listed
      const mirrored = ofAll(({ incidents }) => incidents.values()).filter(
        ({ sinceMs, untilMs }) => (untilMs ?? Infinity) >= fromMs && sinceMs <= (toMs ?? Infinity),
      )
      return ok([...listed.value, ...mirrored].sort((one, other) => other.sinceMs - one.sinceMs).slice(0, limit))
    },
    'history.extent': async (query, context) => {
      const extent = await own['history.extent'](query, context)
      const starts = ofAll(({ historyFromMs, clusters }) =>
        historyFromMs === null ? clusters.map(({ createdAtMs }) => createdAtMs) : [historyFromMs],
      )
      if (query.clusterId !== null || starts.length === 0) return extent
      const { fromMs, ...rest } = extent.ok ? extent.value : { fromMs: null, toMs: null }
      return ok({ fromMs: starts.reduce((one, other) => Math.min(one, other), fromMs ?? Infinity), ...rest })
    },
  }
}

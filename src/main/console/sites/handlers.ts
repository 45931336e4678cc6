/** Handlers of contract/sites.ts, and who gets them. */
import type { ConsoleContract } from '../../../contract/console'
import type { NewSite, Site, sitesContract } from '../../../contract/sites'
import type { ClusterSummary } from '../../../contract/summaries'
import { diff, fail, ok, type Result } from '../../../core/base'
import type { CallContext, Caller, Handlers } from '../../../wire/handlers'
import { mergedHandlers } from './merged'
import { routeToSites } from './router'
import { noSuchSite, type Sites } from './sites'

/** Only the user that runs the console acts with the tokens of its sites. */
export const ownsSites = ({ channel, signal }: Caller): boolean =>
  signal === undefined && channel !== 'api' && channel !== 'remote'

const refuse = (): Result<never, 'forbidden'> =>
  fail('forbidden', 'Sites belong to the user that runs a console.', 'Add the site in your own desktop app.')

/** For everybody else. */
export const WITHOUT_SITES: Handlers<typeof sitesContract> = {
  'sites.list': () => ok([]),
  'sites.add': refuse,
  'sites.setToken': refuse,
  'sites.remove': refuse,
  'sites.retry': refuse,
  'sites.watch': (_input, sink) => {
    sink.push([])
    return ok(() => undefined)
  },
  'sites.summaries': () => ok(() => undefined),
}

/** The codes of the dialer, SSH and the data directory pass through. */
const passOn = <Value>(result: Result<Value>): Result<Value, never> => result as Result<Value, never>

function siteHandlers(sites: Sites): Handlers<typeof sitesContract> {
  const list = (): Site[] => sites.all().map((site) => sites.describe(site))
  const add = async (site: NewSite, { caller, signal }: CallContext): Promise<Result<Site, 'forbidden'>> =>
    site.tokenFile !== undefined && caller.channel !== 'terminal'
      ? fail('forbidden', 'Only the command line can name a token file.')
      : passOn(await sites.add(site, signal))
  return {
    'sites.list': () => sites.tried().then(() => ok(list())),
    'sites.add': add,
    'sites.setToken': (token, context) => {
      const stored = sites.get(token.name)?.stored
      if (!stored) return noSuchSite(token.name)
      const { clusters: _clusters, lastSeenAtMs: _lastSeenAtMs, seenUntilMs: _seenUntilMs, ...address } = stored
      return add({ ...address, ...token }, context)
    },
    'sites.remove': ({ name }) => passOn(sites.remove(name)),
    'sites.retry': ({ name }) =>
      sites
        .get(name)
        ?.link.retry()
        .then(() => ok(null)) ?? noSuchSite(name),
    'sites.watch': (_input, sink) => {
      let last = list()
      sink.push(last)
      return ok(
        sites.changes.subscribe(() => {
          if (diff(last, list()) !== undefined) sink.push((last = list()))
        }),
      )
    },
    'sites.summaries': (_input, sink) => {
      const push = (summary: ClusterSummary): void => sink.push(summary, summary.clusterId)
      for (const { mirror } of sites.all()) for (const summary of mirror.summaries.values()) push(summary)
      return ok(sites.summaries.subscribe(push))
    },
  }
}

/** Returns the handlers for the user that runs the console: its own, extended to the clusters of its sites. */
export const withSites = (sites: Sites, own: Handlers<ConsoleContract>): Handlers<ConsoleContract> =>
  routeToSites(sites, { ...own, ...mergedHandlers(sites, own), ...siteHandlers(sites) })

/** What signed-in callers may do at the console's sites: read those that they are granted, within their role. */
import { isGranted } from '#contract/access'
import { hasAccess } from '#contract/define'
import { pageAt, SITE_SILENT, siteOf } from '#contract/sites'
import { fail, t, type Result } from '#core/base'
import { isLocalUser, type Caller, type Request } from '#wire/handlers'
import { isObject, textAt } from './details'

export interface GuardedSite {
  readonly url: string
  /** Its token may read more than a viewer. */
  readonly isPrivileged: boolean
}

export interface SitePorts {
  /** The site that an input would be forwarded to, or null. */
  readonly siteOfInput: (input: unknown) => Result<string | null>
  readonly site: (name: string) => GuardedSite | undefined
}

export const seesSite = (caller: Caller, site: string): boolean => isLocalUser(caller) || isGranted(caller.sites, site)

/** Returns why a request may not use a site's token, or null. */
export function siteRefusal({ definition, input, caller }: Request, ports: SitePorts): Result<never> | null {
  if (isLocalUser(caller)) return null
  const target = ports.siteOfInput(input)
  if (!target.ok) return target
  const name = target.value
  if (name === null) return null
  const site = seesSite(caller, name) ? ports.site(name) : undefined
  if (site === undefined)
    return fail(
      'not-found',
      t`There is no such site among those that you can access.`,
      t`Ask an administrator of this console.`,
    )
  const hint = t`Sign in at the site: ${pageAt(site.url, textAt(input, 'clusterId'))}`
  const mayQuote = hasAccess(caller.access, 'operate') && isGranted(caller.sitesInRole ?? caller.sites, name)
  if (definition.kind === 'call' && definition.readsUserData)
    return mayQuote && site.isPrivileged
      ? null
      : fail('forbidden', t`You cannot read the logs, sessions or commits of the site ${name} from this console.`, hint)
  if (definition.access !== 'read') return fail('forbidden', t`The site ${name} is view-only from this console.`, hint)
  const isFile = definition.kind === 'call' && definition.file !== undefined
  return isFile && ((site.isPrivileged && !mayQuote) || caller.clusters)
    ? fail(
        'forbidden',
        t`This file from the site ${name} could contain data that you are not allowed to see here.`,
        hint,
      )
    : null
}

/** Nobody hands out a site that they do not have. Returns why these cannot be granted, or null. */
export function grantRefusal(caller: Caller, sites: readonly string[] = []): Result<never, 'forbidden'> | null {
  const lacking = sites.find((site) => !seesSite(caller, site))
  return lacking === undefined
    ? null
    : fail(
        'forbidden',
        t`You cannot grant access to the site ${lacking}, because you do not have access to it yourself.`,
        t`Use the configuration file or the command line on the server.`,
      )
}

/** Admins of the whole console set sites up, so they learn of each one that is silent. */
function isHiddenFault(entry: unknown, caller: Caller): boolean {
  if (!isObject(entry) || !isObject(entry['sentence']) || entry['sentence']['key'] !== SITE_SILENT) return false
  return caller.access !== 'admin' && !seesSite(caller, textAt(entry, 'sentence.parameters.site') ?? '')
}

/**
 * The console's own results mention sites in notifications, notices and alerts. Returns a result or a stream's item
 * without those that are not granted, and the same object if it has none.
 */
export function withoutOtherSites(value: unknown, caller: Caller): unknown {
  const isShown = (entry: unknown): boolean => !isHiddenFault(entry, caller)
  if (Array.isArray(value)) return value.every(isShown) ? value : value.filter(isShown)
  if (!isObject(value)) return value
  const { clusterId, notices } = value
  const site = typeof clusterId === 'string' ? siteOf(clusterId) : null
  if (site !== null && !seesSite(caller, site)) return undefined
  return Array.isArray(notices) ? { ...value, notices: notices.filter(isShown) } : value
}

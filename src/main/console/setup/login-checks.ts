/** Verifies a cluster's logins by logging in, and says in the checklist what their missing grants cost. */
import { isDeepStrictEqual } from 'node:util'
import { MASK } from '#contract/attaching'
import { DEFAULT_LOGIN_PREFIX, LOGIN_ROLES, type ChecklistItem, type LoginRole } from '#contract/setup'
import { bySurface, joined, listed, t, type Translations } from '#core/base'
import type { Attachment } from '../engines/attach/attachment'
import { canaryCollection } from '../engines/canary'
import type { EngineSetup } from '../engines/engine'
import { loginsOf, type Grant, type GrantConnection } from '../engines/setup'
import { isLocked, readSecret } from '../platform/stored-secret/held'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { lackedBy, onMember, reasonOf, recipientsOf, type Credentials } from './member-access'
import { setupOf, type Needs } from './session'

/** Any viewer may ask for the checklist, and a server may lock a login that fails often. */
const FRESH_MS = 60_000
const CHECKLIST_WAIT_MS = 5_000

export const GRANT_ROOT = bySurface(
  t`To allow that, repeat the setup with --grant-root.`,
  t`To allow that, select “Grant what amounts to root” in the setup.`,
)

export interface LoginCheck {
  readonly role: LoginRole
  readonly login: Credentials
  /** Null if it has logged in. */
  readonly whyUnverified: Translations | null
  /** A member responds, but has not let it in. */
  readonly isRejected?: true
  readonly lacked: readonly Grant[]
}

type Logins = Partial<Record<LoginRole, Credentials | null | undefined>>

const latest = new WeakMap<Attachment, { logins: Logins; atMs: number; checks: Promise<LoginCheck[]> }>()

/** The setup's grants for one login on this cluster's version. Their passwords are masked. */
export function grantsFor(setup: EngineSetup, cluster: Attachment | undefined, role: LoginRole, user: string): Grant[] {
  const majors = (cluster?.observed.moment().observations ?? [])
    .map(({ version }) => (typeof version === 'string' ? Number.parseInt(version, 10) : Number.NaN))
    .filter(Number.isFinite)
  const logins = { ...loginsOf(setup, DEFAULT_LOGIN_PREFIX, () => MASK), [role]: { user, password: MASK } }
  return setup
    .grants(logins, majors.length > 0 ? Math.min(...majors) : undefined)
    .filter((each) => each.role === role && !each.isExtra)
}

async function check(
  cluster: Attachment,
  setup: EngineSetup,
  role: LoginRole,
  login: Credentials,
): Promise<LoginCheck[]> {
  const grants = grantsFor(setup, cluster, role, login.user)
  const isPolled = role === 'monitoring' && !cluster.engine.takesDbAuth
  const open = setup.administrator?.connect ?? (await cluster.engine.driver()).openCanary
  if (open === undefined || grants.length === 0 || (isPolled && grants.every(({ buys }) => !buys))) return []
  const unverified = (whyUnverified: Translations, isRejected?: true): LoginCheck[] =>
    isPolled || (role === 'operator' && setup.hasApiOperator)
      ? []
      : [{ role, login, whyUnverified, ...(isRejected && { isRejected }), lacked: [] }]
  const responding = cluster.observed.moment().observations.filter(({ reachability }) => reachability === 'ok')
  if (responding.length === 0) return unverified(t`${login.user} is not verified, because no member responds.`)
  const leader = recipientsOf(cluster, false)
  const members = setup.perMember ? responding : leader.ok ? leader.value : responding.slice(0, 1)
  const lacked: Grant[] = []
  for (const member of members) {
    const asked = await onMember<Pick<GrantConnection, 'holds' | 'close'>, Grant[] | null>(
      cluster,
      member,
      login,
      open,
      (connection) => lackedBy(connection, grants),
    )
    if (!asked.ok)
      return unverified(t`${login.user} could not log in to ${member.name}: ${reasonOf(asked.error, [login])}`, true)
    lacked.push(...(asked.value ?? []))
  }
  return [{ role, login, whyUnverified: null, lacked: [...new Set(lacked)] }]
}

/** The canary is left out: each of its writes verifies it. `maxAgeMs`: an earlier check of the same logins will do. */
export async function checkLogins(
  { engines, operations }: Needs,
  clusterId: string,
  maxAgeMs = FRESH_MS,
): Promise<LoginCheck[]> {
  const cluster = engines.engines.attachment(clusterId)
  const setup = await setupOf(cluster?.engine)
  if (!cluster?.target || setup === undefined) return []
  const { mode, lacksSecret } = operations.settings.settings(clusterId)
  const logins: Logins = {
    monitoring: cluster.engine.takesDbAuth ? cluster.target.dbAuth : cluster.target.auth,
    ...(mode === 'operate' && !lacksSecret && (await operations.settings.logins(clusterId).catch(() => null))),
  }
  const before = latest.get(cluster)
  if (before && performance.now() - before.atMs < maxAgeMs && isDeepStrictEqual(before.logins, logins))
    return before.checks
  const checks = Promise.all(
    LOGIN_ROLES.map(async (role) => (logins[role] ? check(cluster, setup, role, logins[role]) : [])),
  ).then((all) => all.flat())
  latest.set(cluster, { logins, atMs: performance.now(), checks })
  return checks
}

/** True if the canary's password is lost or rejected. Its writes may be untried, or fail for other reasons. */
export async function isCanaryLockedOut({ platform }: Needs, cluster: Attachment): Promise<boolean> {
  const stored = platform.resources.of(canaryCollection).get(cluster.info.id)
  if (!stored?.user) return false
  const password = await readSecret(platform.options.secrets, stored)
  if (password === null) return !isLocked(platform.options.secrets, stored)
  const [leader, { openCanary }] = [recipientsOf(cluster, false), await cluster.engine.driver()]
  if (!leader.ok || leader.value[0] === undefined || openCanary === undefined) return false
  return !(await onMember(cluster, leader.value[0], { user: stored.user, password }, openCanary, () => undefined)).ok
}

function shortcomingsOf({ login: { user }, whyUnverified, lacked }: LoginCheck): Translations[] {
  if (whyUnverified !== null) return [whyUnverified]
  const features = lacked.flatMap(({ buys, isRoot }) => (isRoot ? [] : (buys ?? [])))
  const ofRoot = lacked.flatMap(({ buys, isRoot }) => (isRoot ? (buys ?? []) : []))
  return [
    ...(lacked.some(({ buys }) => !buys) ? [t`${user} lacks grants that it requires.`] : []),
    ...(features.length > 0 ? [t`${user} lacks the grants for ${listed(features)}.`] : []),
    ...lacked.flatMap(({ instead }) => instead ?? []),
    ...(ofRoot.length > 0
      ? [t`${user} lacks the grants for ${listed(ofRoot)}, which amount to root.`, GRANT_ROOT]
      : []),
  ]
}

/**
 * Members are monitored without the optional grants, whereas operations without them are only partly possible. What
 * amounts to root is not expected.
 */
export function withChecks(
  items: readonly ChecklistItem[],
  checks: readonly LoginCheck[],
  unsavedLogin: Translations | null = null,
): ChecklistItem[] {
  const monitoringItem = items.some(({ id }) => id === 'database') ? 'database' : 'members'
  return items.map((item) => {
    const own = checks.filter(({ role }) => item.id === (role === 'monitoring' ? monitoringItem : 'operations'))
    const unsaved = item.id === monitoringItem && unsavedLogin !== null ? [unsavedLogin] : []
    const shortcomings = [...own.flatMap(shortcomingsOf), ...unsaved]
    if (shortcomings.length === 0) return item
    const isExpected = ({ buys, isRoot }: Grant): boolean => (item.id === 'operations' ? !isRoot : !buys)
    const isImpaired =
      unsaved.length > 0 || own.some(({ whyUnverified, lacked }) => whyUnverified !== null || lacked.some(isExpected))
    return { ...item, ...(isImpaired && { state: 'partial' }), text: joined(item.text, ...shortcomings) }
  })
}

/** Does not wait long for a member. */
export async function withRecentChecks(
  needs: Needs,
  clusterId: string,
  items: readonly ChecklistItem[],
): Promise<ChecklistItem[]> {
  const checks = await withTimeoutOr(checkLogins(needs, clusterId), CHECKLIST_WAIT_MS, null)
  if (checks !== null) return withChecks(items, checks)
  return items.map((item) =>
    ['database', 'operations'].includes(item.id) && item.state === 'done'
      ? { ...item, state: 'partial', text: joined(item.text, t`The login is not verified yet.`) }
      : item,
  )
}

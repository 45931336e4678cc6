/** The steps of a setup. Each goes as far as it can without asking, and returns what is to be asked next. */
import { declaredError } from '#contract/declared'
import type { InputOf } from '#contract/define'
import { addressOf } from '#contract/engines'
import type { Setup, setupContract } from '#contract/setup'
import { fail, joined, listed, ok, splitHostPort, t, type Failure, type Result, type Translations } from '#core/base'
import { apply as applyWishes, operatedClusters, saveDatabaseLogin } from './apply'
import { checklistOf } from './checklist'
import { connectAs, connectAsGiven, connectWithNewLogin } from './connect'
import { connectInContainers, containerAdministrator } from './containers'
import { createdLogins } from './created-logins'
import { addEntries, asksForEntry, entriesOf, suggestEntries } from './entries'
import { findCandidates } from './find'
import { approveHosts, findingsOf, hostProblems, hostsToApprove, readApprovedHosts } from './host-access'
import { checkLogins, GRANT_ROOT, withChecks } from './login-checks'
import { withinWishes } from './permissions'
import { needsLogin, planOf } from './plan'
import { bestWay } from './routes'
import { clustersOf, failuresOf, type Candidate, type Step } from './session'
import { linkStore } from './store'

type Input<Name extends keyof typeof setupContract> = InputOf<(typeof setupContract)[Name]>

const OUT_OF_TURN = fail('invalid-input', t`This is not the current setup step.`, t`Start the setup again.`)

const attachmentOf = ({ engines, session }: Step) => engines.engines.attachment(session.clusterId ?? '')

function notesOf(step: Step): Translations[] {
  const { chosen, readings, isApplied, watchesOnly, grantsRoot } = step.session
  const cluster = attachmentOf(step)
  if (cluster === undefined || chosen === null) return []
  const { via } = cluster.record.target
  const ports = cluster.observed.expected.map(({ endpoint }) => splitHostPort(endpoint).port)
  const others = (chosen.origin ? chosen.servers : [])
    .flatMap((ways) => ways.at(-1)?.endpoints ?? [])
    .filter((endpoint) => !ports.includes(splitHostPort(endpoint).port))
    .map((endpoint) => addressOf(chosen.engine, endpoint, false))
  const lacksOwner = readings.some(({ permissions }) => permissions?.asOwner.length)
  return [
    ...(isApplied && !watchesOnly && !grantsRoot && lacksOwner
      ? [joined(t`Repairs run any command as the server’s user, which amounts to root.`, GRANT_ROOT)]
      : []),
    ...(via !== undefined && readings.some(({ host }) => host === via) && readings.some(({ host }) => host !== via)
      ? [t`All members are reached through ${via}. If that host fails, Quorate can no longer monitor the cluster.`]
      : []),
    ...(others.length > 0 ? [t`The host also runs ${listed(others)}, which is not part of this cluster.`] : []),
  ]
}

function stageOf(step: Step): Setup['stage'] {
  const { chosen, asked, isApplied } = step.session
  if (chosen === null) return 'choose'
  if (needsLogin(step)) return 'login'
  if (asked.length > 0) return 'hosts'
  return isApplied ? 'done' : 'review'
}

function problemsOnHosts(step: Step): Failure[] {
  const { session } = step
  const isLimited = session.watchesOnly || (session.isApplied && !session.grantsRoot)
  const readings = session.readings.map((each) => (isLimited ? withinWishes(each, !session.watchesOnly) : each))
  return hostProblems({ ...step, session: { ...session, readings } })
}

async function describe(step: Step): Promise<Result<Setup>> {
  const { id, candidates, chosen, clusterId, asked, problems, appliedOptions, skippedGrants, unsavedLogin } =
    step.session
  const resetLogins = [...step.session.resetLogins]
  const resets = resetLogins.map(
    (user) => t`The password of ${user} was reset. Any other console that uses it needs the new one.`,
  )
  const items = await checklistOf(step, clusterId ?? '', appliedOptions)
  return ok({
    setupId: id,
    stage: stageOf(step),
    choices: candidates.map((each) => ({ id: each.id, label: each.label })),
    engine: chosen?.engine.id ?? null,
    hasContainerPassword: clusterId === null && chosen?.unattached?.hasUnusedPassword === true,
    clusters: clustersOf(step),
    checklist: withChecks(items, await checkLogins(step, clusterId ?? '', 0), unsavedLogin),
    hosts: asked,
    findings: findingsOf(step),
    entries: entriesOf(step, clusterId),
    suggestedEntries: asksForEntry(step) ? step.session.suggestedEntries : null,
    operated: operatedClusters(step).map(({ name }) => name),
    resetLogins,
    notes: [...resets, ...notesOf(step), ...skippedGrants.values()],
    problems: [...Object.values(problems).flat(), ...problemsOnHosts(step)],
  })
}

/** The hosts may name the store, whose members may be on the same hosts or on further ones. */
async function explore(step: Step): Promise<Result<Setup>> {
  const { session } = step
  const cluster = attachmentOf(step)
  if (cluster?.target) {
    await readApprovedHosts(step)
    session.problems.store = failuresOf(await linkStore(step, cluster))
    await readApprovedHosts(step)
    session.asked = await hostsToApprove(step)
    if (session.asked.length === 0) session.suggestedEntries = await suggestEntries(step)
  }
  return describe(step)
}

/** Gives a cluster that was attached before the database login of the request, if that works. */
async function addDatabaseLogin(step: Step): Promise<void> {
  const { request, problems, attached } = step.session
  const { dbAuth } = request.target
  const cluster = attachmentOf(step)
  if (dbAuth === undefined || !cluster?.target || !cluster.engine.takesDbAuth || attached.has(cluster.info.id)) return
  const { failure, isRejected } = await bestWay(step, [[{ ...cluster.target, endpoints: cluster.endpoints, dbAuth }]])
  problems.login =
    isRejected && failure
      ? [failure]
      : failuresOf(await saveDatabaseLogin(step, cluster, dbAuth, request.passwordFiles?.dbPassword))
}

export async function choose(step: Step, { choice }: Pick<Input<'setup.choose'>, 'choice'>): Promise<Result<Setup>> {
  const { session, clusters, platform } = step
  const chosen = session.candidates.find(({ id }) => id === choice)
  if (chosen === undefined || session.chosen !== null) return OUT_OF_TURN
  const connected = await connectAsGiven(step, chosen)
  if (!connected.ok) return connected
  const cluster = clusters.registry.get(session.clusterId ?? '')
  if (cluster?.isDeclared) return declaredError(t`The cluster ${cluster.name}`, platform.options.config?.file ?? '')
  // Its logins would otherwise pass for lost, and be reset.
  if (
    attachmentOf(step)?.secretsHeld === 'locked' ||
    (cluster && step.operations.settings.settings(cluster.id).isLocked)
  )
    return fail('locked', t`The saved passwords are locked.`, t`Unlock them, and repeat the setup.`)
  session.chosen = chosen
  session.createdLogins = await createdLogins(step)
  await addDatabaseLogin(step)
  return explore(step)
}

export async function start(step: Step): Promise<Result<Setup>> {
  step.hosts.prompts.clearRefusals()
  const found = await findCandidates(step)
  if (!found.ok) return found
  step.session.candidates = found.value
  const [first, second] = found.value
  const isSettled = second === undefined && (step.session.request.choice ?? first?.id) === first?.id
  const choice = isSettled ? first : found.value.find(({ id }) => id === step.session.request.choice)
  return choice === undefined ? describe(step) : choose(step, { choice: choice.id })
}

function connect(step: Step, chosen: Candidate, { wishes, existing, admin, usePasswords }: Input<'setup.logIn'>) {
  const login = { ...(existing && { auth: existing }), ...(usePasswords && { usePasswords }) }
  if (chosen.unattached) return connectInContainers(step, chosen.unattached, login)
  return existing ? connectAs(step, chosen, existing) : connectWithNewLogin(step, chosen, wishes, admin)
}

export async function logIn(step: Step, input: Input<'setup.logIn'>): Promise<Result<Setup>> {
  const { chosen, problems } = step.session
  if (chosen === null || !needsLogin(step)) return OUT_OF_TURN
  step.session.usesContainerPasswords ||= input.usePasswords === true
  problems.login = failuresOf(await connect(step, chosen, input))
  return explore(step)
}

/** With no host left to approve, this reads the approved ones again. */
export async function readHosts(step: Step, { hosts }: Input<'setup.readHosts'>): Promise<Result<Setup>> {
  const { session } = step
  if (session.asked.length === 0) session.readings = []
  await approveHosts(step, session.asked, hosts)
  session.isApplied = false
  session.problems.apply = []
  return explore(step)
}

export const plan = async (step: Step, { wishes }: Input<'setup.plan'>) => ok(await planOf(step, wishes))

export async function apply(step: Step, { wishes, admin, entries = [] }: Input<'setup.apply'>): Promise<Result<Setup>> {
  const { session } = step
  const cluster = attachmentOf(step)
  if (cluster === undefined || !['review', 'done'].includes(stageOf(step))) return OUT_OF_TURN
  const fromContainers = (await planOf(step, wishes)).containerAdministrator ? containerAdministrator(step) : null
  const failures = await applyWishes(step, cluster, wishes, admin ?? fromContainers)
  // Their probes need the monitoring login, which may only just have been saved.
  session.problems.apply = [...failures, ...(await addEntries(step, cluster, entries))]
  session.isApplied = true
  return describe(step)
}

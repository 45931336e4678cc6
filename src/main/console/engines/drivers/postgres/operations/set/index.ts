/**
 * `set` for PostgreSQL: ALTER SYSTEM and a reload, and the host's copy of postgresql.auto.conf for a server that is
 * down.
 */
import type { Explanation } from '#contract/plans'
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import { managerOf } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { whyOutsideVolume } from '#console/operations/repair/host'
import { restartVerb } from '#console/operations/restart'
import type { RestartHook } from '#console/operations/restart/hook'
import type { Objection, Restarts, SetHook } from '#console/operations/set/hook'
import { needsRestart } from '#console/operations/set/judgement'
import type { ClusterSnapshot } from '#console/operations/verb'
import { memberName } from '#console/operations/verb'
import { inFile, literal } from '../../alter-system'
import type { PostgresControl } from '../control'
import { alterSystem, privilegesCondition, RELOAD } from '../privileges'
import type { PgStep } from '../promotion-steps'
import { restartHook } from '../restart'
import type { PgContext } from '../server'
import { SWITCHOVER } from '../switchover'
import { byHand } from './by-hand'
import { CATALOGUE } from './catalogue'
import { onHost } from './fits'
import { isHalfRaised, loweredOnPrimary, whyNotDirection, type Change } from './limits'
import { alteredValue, readSettings, type Row, type ServerFacts } from './read'
import { alsoChanged, reviewOf } from './review'
import { canonical } from './values'

const RELOAD_STATEMENT = 'SELECT pg_reload_conf()'
/** These leave the configuration to the server. Any other manager writes its own. */
const KEEPS_SETTINGS = ['repmgrd', 'Bitnami’s Helm chart']

const statementFor = (name: string, value: string | null): string =>
  value === null ? `ALTER SYSTEM RESET ${name}` : `ALTER SYSTEM SET ${name} = ${literal(value)}`

function whyManaged({ moment }: ClusterSnapshot): Explanation | null {
  const manager = managerOf(moment.observations)
  if (manager === null || KEEPS_SETTINGS.includes(manager.name)) return null
  const { name, address } = manager
  return {
    message: t`${name} manages the configuration of this cluster.`,
    advice:
      name === 'CloudNativePG'
        ? t`Edit spec.postgresql.parameters in the Cluster resource.`
        : name === 'Patroni' && address !== undefined
          ? t`Attach the cluster as ${address}, and change the setting there.`
          : t`Change the setting through ${name}.`,
  }
}

function onCommandLine(cluster: ClusterSnapshot, memberId: string, { name, wanted }: Row): Objection {
  const [member, flag] = [memberName(cluster, memberId), commandLine(['-c', `${name}=${wanted}`])]
  return {
    name,
    kind: 'overridden',
    detail: t`${member} has it on its command line, which overrides ALTER SYSTEM.`,
    advice: cluster.services[memberId]?.deployment
      ? t`In the Compose file, change it to \`${flag}\` in the command of each member, and recreate the members one at a time.`
      : t`Change it to \`${flag}\` in the start command of each member, and restart the members one at a time.`,
  }
}

/** Replaces only the lines of the named settings: a hand-over may have written others since. */
function restoreScript({ settings }: Change): string {
  const isNamed = `tolower($1) ~ /^(${settings.map(({ name }) => name.replaceAll('.', '[.]')).join('|')})(=|$)/`
  const entries = settings.flatMap(({ name, entry }) =>
    entry === null ? [] : shellQuote(`${name} = ${inFile(entry)}`),
  )
  return `set -e; file=postgresql.auto.conf; cp -p $file $file.quorate
{ awk ${shellQuote(`!(${isNamed})`)} $file; ${entries.map((each) => `printf '%s\\n' ${each}; `).join('')}} >$file.quorate
sync $file.quorate; mv $file.quorate $file; sync .`
}

async function restore(context: PgContext, cluster: ClusterSnapshot, change: Change): Promise<void> {
  await onHost(context, cluster, change, restoreScript(change), { isStopped: true })
}

function writeStep(cluster: ClusterSnapshot, change: Change): PgStep {
  const { memberId, name, settings } = change
  const statements = [...settings.map((each) => statementFor(each.name, each.wanted)), RELOAD_STATEMENT]
  return {
    id: 'alter-system',
    memberId,
    title: t`Write the new values on ${name}`,
    command: statements.map((each) => `${each};`).join('\n'),
    changesSettings: alsoChanged(change.settings.map(({ name }) => name)),
    send: (context) => context.control(memberId).execute(statements),
    async undo(context) {
      const control = context.control(memberId)
      if (memberId in cluster.services && (await control.state()) === 'down') return restore(context, cluster, change)
      await control.execute([...settings.map((each) => statementFor(each.name, each.entry)), RELOAD_STATEMENT])
      if (!needsRestart(change)) return
      const fixed = settings.filter((each) => each.needsRestart && each.running !== each.wanted)
      const assignments = fixed.map((each) => ({ name: each.name, value: each.wanted }))
      const now = await SET_HOOK.read(context, cluster, memberId, assignments)
      if (!('kind' in now) && now.settings.some(({ running, wanted }) => running === wanted))
        context.report(t`${name} has its previous values saved, but runs with the new ones until its next restart.`)
    },
  }
}

/** The order follows from the plan's values, which are in no file yet. */
const restartHookFor = (lowered: readonly string[]): RestartHook<PostgresControl> =>
  Object.assign(
    (...args: Parameters<RestartHook<PostgresControl>>) => {
      const part = restartHook(...args)
      return { ...part, conditions: (part.conditions ?? []).filter(({ code }) => code !== 'limits-compatible') }
    },
    { inPlace: () => Promise.resolve(lowered) },
  )

const verbFor: Restarts<PostgresControl, ServerFacts>['verbFor'] = (cluster, changes) => {
  const among = changes.map(({ memberId }) => memberId)
  const verb = restartVerb(SWITCHOVER, restartHookFor(loweredOnPrimary(cluster, changes)), among)
  if (!isHalfRaised(cluster, changes)) return verb
  // The others cannot follow the candidate until the run has raised their limits. The hand-over checks that then.
  const plan: typeof verb.plan = (...args) => {
    const made = verb.plan(...args)
    if ('code' in made) return made
    return { ...made, conditions: made.conditions.filter(({ code }) => code !== 'settings-compatible') }
  }
  return { ...verb, plan }
}

export const SET_HOOK: SetHook<PostgresControl, ServerFacts> = {
  catalogue: CATALOGUE,
  whyNotDirection,
  whyNot: whyManaged,
  byHand,
  read: (context, cluster, memberId, assignments) =>
    readSettings(
      context.control(memberId),
      memberName(cluster, memberId),
      assignments,
      (row, { mayAlter, directory }) => {
        const { name, source, running, wanted, lines } = row
        const entry = alteredValue(row)
        if (source === 'command line')
          return running === wanted ? { entry, isSaved: true } : onCommandLine(cluster, memberId, row)
        const last = lines?.at(-1)?.value ?? (source === 'configuration file' ? row.boot : running)
        const isSaved = lines
          ? canonical(row, last)?.toLowerCase() === wanted.toLowerCase()
          : running === wanted && !row.isPending
        if (isSaved && running === wanted) return { entry, isSaved }
        const [member, service] = [memberName(cluster, memberId), cluster.services[memberId]]
        if (!mayAlter)
          return {
            name,
            kind: 'invalid',
            message: t`allow_alter_system is off on ${member}.`,
            advice: t`Edit postgresql.conf on each member instead.`,
          }
        const outside = service && whyOutsideVolume(service, directory)
        return outside ? { name, kind: 'invalid', ...outside } : { entry, isSaved }
      },
    ),
  review(cluster, changes) {
    const review = reviewOf<PostgresControl>(
      { inDatabase: (context, id, work) => work(context.control(id)) },
      cluster,
      changes,
    )
    const names = new Set(changes.flatMap(({ settings }) => settings.map(({ name }) => name)))
    const members = changes.map(({ memberId, name }) => ({ id: memberId, name }))
    const privileges = privilegesCondition(members, [RELOAD, ...[...names].map(alterSystem)], changes[0]?.facts.version)
    const [[lowered], manager] = [loweredOnPrimary(cluster, changes), managerOf(cluster.moment.observations)]
    const objections = [...(review.objections ?? [])]
    if (lowered !== undefined && manager?.failsOver)
      objections.push({
        name: lowered,
        kind: 'restart',
        detail: t`The primary would have to restart in place, and ${manager.name} would take that for a failure.`,
      })
    return { ...review, objections, conditions: [privileges, ...(review.conditions ?? [])] }
  },
  write: (cluster, change) => [writeStep(cluster, change)],
  restart: { verbFor, restore },
}

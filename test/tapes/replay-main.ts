/** Replays the chosen tapes, prints the scorecard, and compares with the stored transcripts and baseline. */
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { present, toJson, truncate } from '#core/base'
import { conclusionsOf } from './console'
import { contradictionsIn } from './contradictions'
import { renewExhibit } from './exhibits'
import { grade, isWorse, type Grade } from './grade'
import { MODES, modesOf, type Mode } from './modes'
import { exitWithUsage, readOptions } from './options.mjs'
import { forbidConnections, replay, type Replay } from './replay'
import { readBaseline, scorecardOf, writeBaseline, type Grades } from './scorecard'
import { isChosen, SITUATIONS } from './situations'
import { EXTENSION, FOLDERS, loadTape } from './tape'
import { stepsOf } from './transcript'
import { installVirtualTime } from './virtual-time'

const QUICK = [
  'postgres.failover',
  'patroni.kill',
  'redis.replication-login',
  'mariadb.bad-setting',
  'mysql.conflicting-row',
  'mongodb.bursts',
  'etcd.freeze',
  'consul.both_followers_are_killed.agreement',
  'docker-swarm.a_manager_restarts_with_autolock.agreement',
  'k8s.one_api_server_is_cut_off_from_etcd.agreement',
  'kafka.one_replica_with_a_minimum_of_two.agreement',
  'nats.a_replica_hangs.agreement',
  'nomad.both_followers_are_killed.agreement',
  'rabbitmq.two_members_are_stopped_on_running_nodes.agreement',
  'vault.both_followers_are_killed.agreement',
  'zookeeper.the_disk_of_a_standalone_server_hangs.agreement',
]
/** Each engine that has tapes of faults, and each kind of fault that operators often meet. */
const COMMON = [
  'estate.leaders-lose-power',
  'etcd.kill',
  'etcd.partition',
  'mariadb.full-disk',
  'mariadb.kill',
  'mongodb.added-validator',
  'mongodb.collection-scan',
  'mysql.renamed-table',
  'patroni.kill',
  'postgres.administration',
  'postgres.bad-setting',
  'postgres.dropped-index',
  'postgres.failover',
  'postgres.lock-queue',
  'redis.replication-login',
  'redis.stray-writer',
  'redis.wrong-type',
  'sentinel.kill',
]
const VERDICTS = 'test-results/replay'
const SHOWN_CHARACTERS_MAX = 240

const options = readOptions()
const chosenModes: string[] | undefined = options.mode?.split(',')
const isAdopting = options.adopt || options.record
const isRewriting = isAdopting || options.rewrite
const folder = isAdopting ? FOLDERS.fresh : FOLDERS.accepted
const baseline = readBaseline()
const grades: Grades = new Map()
const failures: string[] = []
const failedTapes = new Set<string>()
/** By tape. */
const unrecorded = new Map<string, number>()
/** For each fault whose cause a watching console names: whether one that attached late names the same. */
const lateAgreements: boolean[] = []

const tapeFile = (parent: string, name: string): string => path.join(parent, name + EXTENSION)
const causeOf = (played: Replay | undefined) => played?.verdict.incidents[0]?.judgement.cause?.kind

function show(label: string, section: string, played: Replay): void {
  const requests = played.unrecorded.map((each) => truncate(each.replace(/\s+/g, ' '), SHOWN_CHARACTERS_MAX))
  console.log(`${label} ${section}${requests.map((each) => `unrecorded: ${each}\n`).join('')}`)
  mkdirSync(VERDICTS, { recursive: true })
  writeFileSync(path.join(VERDICTS, `${label}.json`), toJson(played.verdict))
}

function compareSteps(name: string, replays: ReadonlyMap<Mode, Replay>): void {
  const watched = replays.get('watched')
  const restarted = replays.get('restarted')
  if (!watched || !restarted) return
  const expected = stepsOf(watched.verdict.incidents)
  const actual = stepsOf(restarted.verdict.incidents)
  if (actual !== expected)
    failures.push(
      `FORGOTTEN: ${name} has another step after a restart.\n  watched:   ${expected}\n  restarted: ${actual}`,
    )
}

async function check(name: string): Promise<void> {
  const tape = loadTape(tapeFile(folder, name))
  const truth = present(tape.truth ?? SITUATIONS[name], `${name} is listed in test/tapes/situations`)
  const file = path.join(FOLDERS.accepted, `${name}.txt`)
  const stored = existsSync(file) ? readFileSync(file, 'utf8').split(/(?<=\n)\n/) : []
  const failedBefore = failures.length
  const replays = new Map<Mode, Replay>()
  const own: Partial<Record<Mode, Grade>> = {}
  const sections: string[] = []
  for (const mode of modesOf(tape, truth).filter((each) => chosenModes?.includes(each) ?? true)) {
    const played = await replay(tape, mode, truth)
    const [now, reason] = grade(played, { ...tape, truth, mode })
    const before = baseline.get(name)?.[mode]
    const section = `# ${mode}: ${now}${reason && ` (${reason})`}\n${played.transcript.join('\n')}\n`
    const conclusions = conclusionsOf(played.verdict, tape.cues.fault).join('; ')
    if (options.show) show(`${name}.${mode}`, section, played)
    failures.push(...played.errors.map((text) => `ERROR: ${name}, ${mode}: ${text}`))
    // A row allows for the races in which a replay and its live run may differ.
    const matchesRow = truth.row !== undefined && now === 'right'
    if (isAdopting && mode === 'watched' && !matchesRow && conclusions !== tape.live.join('; '))
      failures.push(`NOT ADOPTED: ${name} gave "${tape.live.join('; ')}" live, and "${conclusions}" in its replay.`)
    if (before && isWorse(now, before) && !options['accept-worse'])
      failures.push(`WORSE: ${name}, ${mode}: from ${before} to ${now} (${reason}).`)
    else if (!isRewriting && (now !== before || !stored.includes(section)))
      failures.push(`CHANGED: ${name}, ${mode}. Review the diff after: npm run replay -- ${name} --rewrite`)
    replays.set(mode, played)
    sections.push(section)
    own[mode] = now
  }
  grades.set(name, own)
  const missing = new Set([...replays.values()].flatMap((each) => each.unrecorded))
  if (missing.size > 0) unrecorded.set(name, missing.size)
  const watchedCause = causeOf(replays.get('watched'))
  if (watchedCause && replays.has('late')) lateAgreements.push(watchedCause === causeOf(replays.get('late')))
  if (options.complete && missing.size > 0) failures.push(`OUTDATED: ${name} lacks ${missing.size} requests.`)
  const isStorable = failures.length === failedBefore
  // The transcript is stored even if the steps differ or a card contradicts itself, because it shows how.
  compareSteps(name, replays)
  for (const [mode, { snapshots }] of replays)
    for (const { atMs, text } of contradictionsIn(snapshots))
      failures.push(`CONTRADICTION: ${name}, ${mode}, at ${Math.round((atMs - tape.cues.fault) / 1_000)}s: ${text}.`)
  if (failures.length > failedBefore) failedTapes.add(name)
  if (!isRewriting || !isStorable) return
  if (isAdopting) renameSync(tapeFile(folder, name), tapeFile(FOLDERS.accepted, name))
  writeFileSync(file, sections.join('\n'))
  renewExhibit(name, present(replays.get('watched'), 'all modes were replayed').verdict, sections[0] !== stored[0])
  writeBaseline(baseline.set(name, own))
}

function report(): void {
  console.log(scorecardOf(grades))
  if (lateAgreements.length > 0)
    console.log(
      `A late console names ${lateAgreements.filter(Boolean).length} of the ${lateAgreements.length} causes that a watching one names.`,
    )
  const count = [...unrecorded.values()].reduce((sum, each) => sum + each, 0)
  console.log(`${count} unrecorded requests were replayed as unavailable.`)
  if (count > 0) console.log(`Record these again: ${[...unrecorded.keys()].join(' ')}`)
  for (const failure of new Set(failures)) console.log(failure)
  const countsFile = process.env['TEST_COUNTS_FILE']
  const counts = { passed: grades.size - failedTapes.size, failed: failedTapes.size, skipped: 0, failures }
  if (countsFile) writeFileSync(countsFile, JSON.stringify(counts))
}

const filters: string[] = options.quick ? QUICK : options.common ? COMMON : options.names
const names = globSync(`*${EXTENSION}`, { cwd: folder })
  .map((file) => path.basename(file, EXTENSION))
  .filter((name) => options.skip === undefined || !isChosen(name, [options.skip]))
  .sort()
for (const filter of isAdopting ? [] : filters)
  if (!names.some((name) => isChosen(name, [filter]))) exitWithUsage(`No tape in ${folder} matches ${filter}.`)
for (const mode of chosenModes ?? []) if (!(mode in MODES)) exitWithUsage(`There is no mode ${mode}.`)
if (options.mode !== undefined && isRewriting) exitWithUsage('A transcript has all modes, so omit --mode to renew it.')
for (const name of baseline.keys()) {
  if (existsSync(tapeFile(FOLDERS.accepted, name))) continue
  if (isRewriting) baseline.delete(name)
  else failures.push(`MISSING: the tape ${name} is in the baseline.`)
}

installVirtualTime()
forbidConnections((stack) => failures.push(stack))
const [share, shares] = JSON.parse(process.env['REPLAY_SHARE'] ?? '[0, 1]')
for (const [at, name] of names.entries()) if (at % shares === share && isChosen(name, filters)) await check(name)
report()
process.exitCode = failures.length > 0 ? 1 : 0

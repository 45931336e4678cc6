/** An operator with one Compose project. What they see goes to test-results/compose. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import type { TestContext } from 'vitest'
import type { Judgement } from '#contract/judgement'
import { isSatisfied, type Run, type VerbId, type VerbInput } from '#contract/plans'
import { present, toJson } from '#core/base'
import { inRoot } from '#scripts/setup/places.mjs'
import type { BedConsole } from '#test/bed'
import { DockerBed, type Platform, type Project, type Stack } from '#test/bed/docker'
import type { Writer } from '#test/integration/engines/support/operations-writer'
import { until } from '#test/integration/support/until'

export const LONG = { timeout: 900_000 }
const PATIENCE_MS = 60_000
const POLL_MS = 500
const FOLDER = inRoot('test-results/compose')

export class Story {
  readonly docker: DockerBed
  readonly project: Project
  readonly quorate: BedConsole
  readonly #expect: TestContext['expect']
  #clusterId = ''

  /** Attaches the project with one command. It ends with the test. */
  static async begin(
    { expect, onTestFinished }: TestContext,
    name: string,
    platform: Platform,
    stack: Stack,
    attach = (quorate: BedConsole): Promise<unknown> =>
      quorate.succeed('cluster', 'attach', `compose://${name}`, '--env-passwords'),
  ): Promise<Story> {
    mkdirSync(FOLDER, { recursive: true })
    writeFileSync(`${FOLDER}/${name}.log`, '')
    const docker = await DockerBed.start(platform)
    onTestFinished(() => docker.close())
    const [project, quorate] = await Promise.all([docker.up(name, stack), docker.startConsole()])
    onTestFinished(async () =>
      writeFileSync(`${FOLDER}/${name}.servers.log`, `${await project.compose('logs --tail 60')}\n${quorate.log()}`),
    )
    const story = new Story(docker, project, quorate, expect)
    await attach(quorate)
    for (const { id: clusterId } of await quorate.call('clusters.list', {})) {
      const { moment } = await quorate.call('clusters.view', { clusterId })
      if (moment.expected.some(({ endpoint }) => endpoint.startsWith(`${stack.members[0]}:`)))
        story.#clusterId = clusterId
      await quorate.call('operations.setMode', { clusterId, mode: 'operate' })
    }
    await story.untilHealthy()
    return story
  }

  private constructor(docker: DockerBed, project: Project, quorate: BedConsole, expect: TestContext['expect']) {
    this.docker = docker
    this.project = project
    this.quorate = quorate
    this.#expect = expect
  }

  view() {
    return this.quorate.call('clusters.view', { clusterId: this.#clusterId })
  }

  async idOf(service: string): Promise<string> {
    const { expected } = (await this.view()).moment
    return present(
      expected.find(({ endpoint }) => endpoint.startsWith(`${service}:`)),
      `${service} is a member`,
    ).id
  }

  /** Every service is one member that has responded since this call, and every cluster can lose one. */
  async untilHealthy(): Promise<void> {
    const sinceMs = Date.now()
    await this.#until('healthy clusters', async () => {
      const clusters = await this.quorate.call('clusters.list', {})
      const views = await Promise.all(clusters.map(({ id }) => this.quorate.call('clusters.view', { clusterId: id })))
      const members = views.flatMap(({ moment }) => moment.observations)
      const states = views.map(({ derivation }) => derivation.state)
      const isWell =
        members.length === Object.keys(this.project.stack.services).length &&
        members.every(({ reachability, atMs }) => reachability === 'ok' && atMs > sinceMs) &&
        states.every((state) => state === 'quorate')
      return [isWell, [states, members.map(({ name, reachability }) => `${name} ${reachability}`)]]
    })
  }

  /** Waits for an incident that has lasted beyond `sinceMs`. */
  untilJudged(what: string, sinceMs: number, matches: (judgement: Judgement) => boolean): Promise<Judgement> {
    return this.#until(what, async () => {
      const all = await this.quorate.call('incidents.list', { clusterId: null, fromMs: sinceMs, toMs: null, limit: 10 })
      const judgements = all.map(({ judgement }) => judgement)
      const seen = judgements.map(({ title, cause, nextStep }) => [
        title.parameters,
        cause?.sentence.key,
        nextStep?.code,
      ])
      return [judgements.find(matches) ?? false, seen]
    })
  }

  /** Applies the operation that an incident advises. */
  async follow(verb: VerbId, more: VerbInput = {}): Promise<Run> {
    const { nextStep } = await this.untilJudged(
      `the advice to ${verb}`,
      Date.now(),
      ({ nextStep: step }) => step?.action.kind === 'operation' && step.action.verb === verb,
    )
    return this.perform(verb, { ...(nextStep?.action.kind === 'operation' && nextStep.action.input), ...more })
  }

  plan(verb: VerbId, input: VerbInput) {
    return this.quorate.call('operations.plan', { clusterId: this.#clusterId, verb, input, waive: [] })
  }

  /** Empty if the plan can be applied. */
  async obstacles(verb: VerbId, input: VerbInput): Promise<string> {
    return obstaclesOf(await this.plan(verb, input))
  }

  async perform(verb: VerbId, input: VerbInput): Promise<Run> {
    const plan = await this.#until(`a plan to ${verb}`, async () => {
      const made = await this.plan(verb, input)
      return ['plan' in made && made.plan.canApply && made.plan, obstaclesOf(made)]
    })
    this.#note([plan.summary, ...plan.warnings].map(({ en }) => en).join('\n  '))
    const applied = await this.quorate.call('operations.apply', { id: plan.id })
    this.#expect(applied).not.toHaveProperty('refusal')
    const run = await this.#until(
      `the end of ${verb}`,
      async () => {
        const found = (await this.quorate.call('operations.list', {})).find((each) => each.plan.id === plan.id)
        const steps = plan.steps.filter((_, at) => found?.steps[at] === 'sent').map(({ id }) => id)
        return [found !== undefined && !['running', 'rolling-back'].includes(found.state) && found, steps]
      },
      3 * PATIENCE_MS,
    )
    this.#note(toJson({ ...run, plan: null, steps: null }))
    this.#expect(run.state).toBe('done')
    return run
  }

  async kill(service: string): Promise<void> {
    const sinceMs = Date.now()
    await this.project.docker('kill', service)
    await this.#expectIncident(
      `the kill of ${service}`,
      sinceMs,
      ({ cause }) => cause?.kind === 'killed' && toJson(cause).includes(service),
    )
  }

  /** Gives the service a command that fails, and its own again once the incident has named the loop. */
  async crashLoop(service: string, command: string[]): Promise<void> {
    const { project } = this
    const sinceMs = Date.now()
    const sound = project.service(service)
    project.stack.services[service] = { ...sound, command, restart: 'unless-stopped' }
    await project.up(`--no-deps ${service}`)
    await this.#expectIncident('a crash loop', sinceMs, ({ title, cause }) => /crash.loop/.test(toJson([title, cause])))
    project.stack.services[service] = sound
    await project.up(`--no-deps ${service}`)
    await this.untilHealthy()
  }

  /** Recreates a service, and leaves it down until the incident has named that cause. */
  async recreate(service: string): Promise<void> {
    const sinceMs = Date.now()
    await this.project.compose(`up --no-start --no-deps --force-recreate ${service}`)
    await this.#expectIncident('a recreation', sinceMs, ({ cause }) => cause?.kind === 'recreated')
  }

  async recreateAll(): Promise<void> {
    await this.project.up('--force-recreate')
    await this.untilHealthy()
  }

  /** Stops the writer. Every member must get every acknowledged write, apart from those in `excused`. */
  async expectAllWrites(writer: Writer, excused: readonly string[] = []): Promise<void> {
    await writer.untilWriting()
    await writer.stop()
    for (const member of this.project.stack.members)
      await this.#until(`all writes on ${member}`, async () => {
        const report = writer.report(new Set([...(await this.project.keysOn(member)), ...excused]))
        return [report.lost === 0, report]
      })
    this.#expect(await this.project.claimants()).toHaveLength(1)
  }

  /** Cuts the primary off from its peers until it has acknowledged writes, kills it, and returns what they lack. */
  async divergeAndKill(primary: string, writer: Writer): Promise<string[]> {
    await this.project.isolate(primary, 'peers')
    const before = writer.writes.length
    await until('unreplicated writes', PATIENCE_MS, () => writer.writes.length > before + 5)
    await this.kill(primary)
    const peers = this.project.stack.members.filter((member) => member !== primary)
    const held = new Set((await Promise.all(peers.map((peer) => this.project.keysOn(peer)))).flat())
    return writer.writes.filter(({ key, member }) => member === primary && !held.has(key)).map(({ key }) => key)
  }

  /** Looks for the keys from a new container, so that only a copy on a volume counts. */
  async expectSaved({ savedWrites }: Run, service: string, keys: readonly string[]): Promise<void> {
    const volume = `quorate_${this.project.name}_${service}`
    const mounts = `--volumes-from ${this.project.name}-${service}-1 -v ${volume}:/volumes/${volume}`
    const found = await this.docker.host.run(
      `docker run --rm --network none ${mounts} shared grep -rahoE '[0-9a-f]{8}-[0-9]+' ${savedWrites?.path}`,
    )
    this.#expect(keys).not.toEqual([])
    this.#expect(keys.filter((key) => !found.includes(key))).toEqual([])
  }

  /** A wrong incident fails the test only at its end, so that the writer still judges the repair. */
  async #expectIncident(...sought: Parameters<Story['untilJudged']>): Promise<void> {
    await this.untilJudged(...sought).catch((error: unknown) => this.#expect.soft(String(error)).toBe(''))
  }

  #note(line: string): void {
    appendFileSync(`${FOLDER}/${this.project.name}.log`, `${new Date().toISOString().slice(11, 19)} ${line}\n`)
  }

  /** `look` returns the awaited value or false, and what it has seen. */
  #until<Value>(what: string, look: () => Promise<[Value | false, unknown]>, timeoutMs = PATIENCE_MS): Promise<Value> {
    let last = ''
    const check = async (): Promise<Value | false> => {
      const [value, seen] = await look()
      if (toJson(seen) !== last) this.#note(`${what}: ${(last = toJson(seen))}`)
      return value || delay(POLL_MS, false as const)
    }
    return until(what, timeoutMs, check, () => last)
  }
}

function obstaclesOf(made: Awaited<ReturnType<Story['plan']>>): string {
  if (!('plan' in made)) return `${made.refusal.message.en} ${made.refusal.advice?.en}`
  return made.plan.conditions
    .filter((each) => !isSatisfied(each))
    .map(({ code, reason }) => `${code}: ${reason?.message.en} ${reason?.advice?.en}`)
    .join('\n')
}

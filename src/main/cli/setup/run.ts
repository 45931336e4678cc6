/** Leads through the steps of a setup in a terminal. */
import path from 'node:path'
import type { Login } from '#contract/engines'
import { commandLine } from '#contract/receivers'
import { SETUP_TIMEOUT_MS, type GrantsPlan, type Setup, type SetupWishes } from '#contract/setup'
import { processTerminal } from '#main/terminal/prompts'
import { verbatim } from '#main/terminal/screen'
import { fitted } from '#main/terminal/wrap'
import type { Context } from '../context'
import { EXIT } from '../exit-codes'
import { abort, exitCodeOf, must, printed, type Outcome } from '../outcome'
import { readPassword } from '../password-file'
import { pasteable } from '../pasteable'
import { entryAddCommand, proxyOffers } from '../proxy-offers'
import {
  entryIn,
  formatChecklist,
  formatFindings,
  formatHosts,
  formatResets,
  formatRoot,
  formatProblems,
  formatSteps,
  formatSuggestions,
  paragraphs,
  publicSetup,
  remainderOf,
  yamlOf,
} from './format'
import { keepPasswords } from './password-files'
import { requestOf, type SetupFlags } from './request'

const PATIENTLY = { timeoutMs: SETUP_TIMEOUT_MS }

class SetupRun {
  readonly #context: Context<SetupFlags>
  readonly #target: string
  readonly #asks: boolean
  /** The hosts that the user has named or approved. */
  readonly #hosts: Set<string>
  readonly #wishes: SetupWishes
  /** Null once the user has declined to give one. */
  #admin: Login | null | undefined
  #passwordDirectory: string | undefined

  constructor(context: Context<SetupFlags>, target: string) {
    const {
      yes,
      json,
      via = target,
      operations = false,
      canary = false,
      activity,
      userstat,
      loginPrefix,
      grantRoot,
      resetLogins,
    } = context.flags
    this.#context = context
    this.#target = target
    this.#asks = !yes && !json && processTerminal().answers
    this.#hosts = new Set([target, via])
    this.#wishes = {
      operations,
      canary,
      ...(activity && { activity }),
      ...(userstat && { userstat }),
      ...(grantRoot && { root: grantRoot }),
      ...(resetLogins && { resetLogins }),
      prefix: loginPrefix,
    }
  }

  async run(name: string | undefined, environment: NodeJS.ProcessEnv): Promise<Outcome> {
    const { call, flags } = this.#context
    const adminPassword = must(await readPassword(flags.adminPasswordFile))
    await this.#answerPrompts()
    const request = await requestOf(this.#context, this.#target, environment)
    let setup = await call('setup.start', { ...request, ...(name !== undefined && { name }) }, PATIENTLY)
    const { setupId } = setup
    if (setup.stage === 'choose')
      setup = await call('setup.choose', { setupId, choice: await this.#choose(setup) }, PATIENTLY)

    if (setup.hasContainerPassword && request.target.auth === null) {
      if (!(await this.#confirms('Log in with the passwords configured in the containers?')))
        abort('auth-failed', 'The cluster needs a login.', 'Add --env-passwords, or use --user and --password-file.')
      setup = await call('setup.logIn', { setupId, wishes: this.#wishes, usePasswords: true }, PATIENTLY)
    }
    if (setup.stage === 'login') {
      if (flags.script) return this.#script(setup)
      if (request.target.auth !== null) return this.#result(setup)
      const wishes = { ...this.#wishes, operations: false, canary: false }
      const plan = await call('setup.plan', { setupId, wishes })
      const admin = await this.#administrator(plan, adminPassword)
      const steps = paragraphs(formatSteps(plan.steps), formatResets(plan))
      if (admin && !(await this.#approves(steps, `Set up the monitoring login as ${admin.user}?`)))
        return this.#result(setup)
      setup = await call(
        'setup.logIn',
        { setupId, wishes: await this.#kept(setup, plan), ...(admin && { admin }) },
        PATIENTLY,
      )
      if (setup.stage === 'login') return this.#result(setup)
    }

    if (setup.stage === 'hosts' && flags.skipHosts)
      setup = await call('setup.readHosts', { setupId, hosts: [] }, PATIENTLY)
    while (setup.stage === 'hosts') {
      const listing = paragraphs(this.#asks && formatChecklist(setup), `Hosts to inspect:\n${formatHosts(setup)}`)
      if (!(await this.#approves(listing, 'Inspect these hosts? Nothing on them will be changed.')))
        return this.#result(setup)
      for (const { host } of setup.hosts) this.#hosts.add(host)
      const hosts = setup.hosts.map(({ host }) => ({ host, as: host }))
      setup = await call('setup.readHosts', { setupId, hosts }, PATIENTLY)
    }
    return flags.script ? this.#script(setup) : this.#result(await this.#review(setup, adminPassword))
  }

  async #review(setup: Setup, adminPassword: string | undefined): Promise<Setup> {
    const { call } = this.#context
    const { setupId, checklist, operated } = setup
    const plan = await call('setup.plan', { setupId, wishes: this.#wishes })
    const admin = await this.#administrator(plan, adminPassword)
    const entries = await this.#entries(setup)
    const runsAs = admin?.user ?? plan.containerAdministrator
    const turnsOn = (id: 'operations' | 'canary'): boolean =>
      this.#wishes[id] && checklist.some((each) => each.id === id && each.state === 'off')
    const changes = paragraphs(
      formatFindings(setup),
      runsAs !== undefined && `As ${runsAs}:\n${formatSteps(plan.steps)}`,
      runsAs !== undefined && formatResets(plan),
      this.#wishes.root === true && formatRoot(plan, true),
      turnsOn('operations') && `Operations will be allowed on ${operated.join(' and ')}.`,
      turnsOn('canary') && 'The canary will write every 5 seconds.',
      entries.length > 0 && `Quorate will probe ${entries.join(' and ')} every 5 seconds, with the monitoring login.`,
    )
    if (changes !== '' && !(await this.#approves(changes, 'Apply these changes?'))) return setup
    const wishes = await this.#kept(setup, plan)
    return call(
      'setup.apply',
      { setupId, wishes, ...(admin && { admin }), ...(entries.length > 0 && { entries }) },
      PATIENTLY,
    )
  }

  /** Returns the entry points to add. They get a password, so `--yes` accepts no suggestion. */
  async #entries({ entries, suggestedEntries }: Setup): Promise<string[]> {
    const { flags } = this.#context
    if (flags.entry) return flags.entry.filter((each) => !entries.includes(each))
    if (suggestedEntries === null || !this.#asks) return []
    const hasSuggestions = suggestedEntries.length > 0
    if (hasSuggestions)
      processTerminal().printLine(fitted(`Possible entry points:\n${formatSuggestions(suggestedEntries)}\n`))
    const form = hasSuggestions ? 'a number, or HOST:PORT' : 'HOST:PORT'
    while (true) {
      const answer = (await this.#prompt(`Which address do your applications use? (${form}; Enter skips) `)).trim()
      if (answer === '') return []
      const address = entryIn(answer, suggestedEntries)
      if (address !== null) return [address]
      processTerminal().printLine('Specify a host and a port, such as db.internal:5432.')
    }
  }

  /** Offers the entry points that the user has not been asked about. */
  async #entryOffers({ clusters: [cluster], suggestedEntries }: Setup): Promise<string[]> {
    if (cluster === undefined) return []
    const suggestions = (this.#asks ? [] : (suggestedEntries ?? [])).map(
      ({ address, program }) =>
        `If applications write through ${program} at ${address}: ${entryAddCommand(cluster.name, address)}`,
    )
    return [...(await proxyOffers(this.#context, cluster.id)), ...suggestions]
  }

  /** Answers the console's prompts about this setup's hosts, as far as the flags decide them. */
  async #answerPrompts(): Promise<void> {
    const { flags, connect, attempt } = this.#context
    const { acceptNew, allowCommands, yes, sshConfig } = flags
    if (!acceptNew && !allowCommands && !yes) return
    const { client } = await connect()
    const aliases = await attempt('hosts.list', sshConfig === undefined ? {} : { sshConfig: path.resolve(sshConfig) })
    const isOwn = (host: string): boolean =>
      [...this.#hosts].some((each) => `${each}/`.startsWith(`${host}/`) || each.endsWith(`@${host}`)) ||
      (aliases.ok && aliases.value.some(({ name, via }) => via.includes(host) && this.#hosts.has(name)))
    client.open('hosts.questions', {}, (questions) => {
      for (const question of questions.filter(({ kind, host }) => kind !== 'touch' && isOwn(host))) {
        const trusted = question.kind === 'new-key' && acceptNew ? question.fingerprint : null
        const answer = question.kind === 'commands' && allowCommands ? '' : trusted
        if (answer !== null || !this.#asks) void client.call('hosts.answer', { questionId: question.id, answer })
      }
    })
  }

  async #prompt(question: string, isVisible = true): Promise<string> {
    const { signal } = new AbortController()
    return (this.#asks && (await processTerminal().prompt(question, { isVisible, signal }))) || ''
  }

  async #approves(text: string, question: string): Promise<boolean> {
    const { yes, json } = this.#context.flags
    if (!json) processTerminal().printLine(fitted(`${text}\n`))
    if (!yes && !this.#asks) this.#context.warn(`${question} To approve, add --yes.`)
    return yes ?? this.#confirms(question)
  }

  async #confirms(question: string): Promise<boolean> {
    return /^y(es)?$/i.test((await this.#prompt(`${question} [y/N] `)).trim())
  }

  async #choose({ choices }: Setup): Promise<string> {
    const ids = choices.map(({ id }) => id)
    const answer = (await this.#prompt(`Which cluster? (${ids.join(', ')}) `)).trim()
    if (ids.includes(answer)) return answer
    abort(
      'usage',
      `Found ${choices.map(({ label }) => label).join('; ')}.`,
      `Choose one with --pick: ${ids.join(', ')}.`,
    )
  }

  async #administrator(plan: GrantsPlan, fromFile: string | undefined): Promise<Login | null> {
    const { administrator, containerAdministrator } = plan
    if (administrator === null) return null
    if (this.#admin !== undefined) return this.#admin
    const { adminUser } = this.#context.flags
    if (containerAdministrator !== undefined && (adminUser ?? fromFile) === undefined) return null
    const user = adminUser ?? administrator
    const password =
      fromFile ?? (await this.#prompt(`Password for ${user}, to set up logins (not stored; Enter skips): `, false))
    this.#admin = password === '' && (adminUser ?? fromFile) === undefined ? null : { user, password }
    return this.#admin
  }

  /** Nobody has seen a generated password, so it needs a file if it cannot be stored, or `--yaml` must name one. */
  async #kept({ engine }: Setup, { logins }: GrantsPlan): Promise<SetupWishes> {
    const { flags, call } = this.#context
    const hasStore = (await call('system.status', {})).secretStore !== 'memory-only'
    if (logins.length === 0 || (hasStore && flags.passwordDir === undefined && !flags.yaml)) return this.#wishes
    const folder = `${engine}-${this.#target.replace(/[^\w.-]+/g, '_').slice(0, 100)}`
    this.#passwordDirectory = flags.passwordDir ?? path.join(flags.data, 'passwords', folder)
    return { ...this.#wishes, passwords: await keepPasswords(this.#passwordDirectory, logins) }
  }

  async #script(setup: Setup): Promise<Outcome> {
    const { call, warn } = this.#context
    const plan = (wishes: SetupWishes) => call('setup.plan', { setupId: setup.setupId, wishes })
    const planned = await plan(await this.#kept(setup, await plan(this.#wishes)))
    const { script } = planned
    for (const text of [formatResets(planned), formatRoot(planned, this.#wishes.root === true)]) if (text) warn(text)
    for (const { message } of setup.problems) warn(message)
    warn(
      script === ''
        ? 'No script is needed: there are no privileges to grant.'
        : 'Run the script, and repeat this command without --script.',
    )
    return { exitCode: EXIT.ok, stdout: script, isData: true }
  }

  async #result(setup: Setup): Promise<Outcome> {
    const { call, flags } = this.#context
    const { stage, problems, checklist, clusters } = setup
    const remainder = remainderOf(setup, this.#wishes)
    const isComplete = remainder === null
    const fatal = stage === 'login' ? problems[0] : undefined
    const exitCode = fatal ? exitCodeOf(fatal.code) : isComplete ? EXIT.ok : EXIT.refused
    const off = checklist.flatMap(({ id, state }) => (state === 'off' ? `--${id}` : []))
    const again = pasteable(commandLine(['quorate', 'cluster', 'setup', clusters[0]?.name ?? '', ...off]))
    const text = paragraphs(
      formatChecklist(setup) || 'Nothing is attached yet.',
      formatProblems(setup),
      (await this.#entryOffers(setup)).join('\n'),
      this.#passwordDirectory !== undefined && `The passwords for new logins are in ${this.#passwordDirectory}.`,
      remainder ?? (off.length > 0 && `To turn on the remaining features: ${again}`),
    )
    if (flags.script) return { exitCode, stderr: `${text}\n` }
    if (!flags.yaml) return printed(text, exitCode, publicSetup(setup, isComplete))
    const yaml = yamlOf(setup, (await call('config.export', {})).text)
    return { ...printed(verbatim(yaml), exitCode), stderr: `${text}\n` }
  }
}

export const runSetup = (
  context: Context<SetupFlags>,
  target: string,
  name: string | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<Outcome> => new SetupRun(context, target).run(name, environment)

/** `quorate doctor`: checks the installation, and says how to mend each fault. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import type { Command } from 'commander'
import type { DoctorReport, DoctorFinding } from '#contract/doctor'
import { fail, ok, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { loadConfig } from '../config'
import { checkConfig, checkDisk } from '#console/doctor/files'
import { finding } from '#console/doctor/finding'
import { publicDoctorReport } from '../public-json/doctor'
import { formatTable } from './columns'
import { NO_LOG, openEmbeddedConsole } from './console-connection'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { failed, printed, type Outcome } from './outcome'
import { connectToRunning, isRemote, localOnly } from './running-console'
import { hasDeclaredClusters } from './status-command'

interface Flags {
  readonly data: string
  readonly config?: string
}

/** A suspended console accepts the connection but never responds. */
const RESPONSE_TIMEOUT_MS = 12_000

async function ask(client: ConsoleClient): Promise<Result<DoctorReport>> {
  const alive = await client.call('system.status', {}, { timeoutMs: RESPONSE_TIMEOUT_MS })
  return alive.ok ? client.call('doctor.check', {}) : alive
}

/** Opens a console that takes no lock, saves nothing, and polls each cluster. */
async function examineStopped({ data, config: file }: Flags): Promise<Result<DoctorReport>> {
  const loaded = file === undefined ? null : await loadConfig(file, process.env, () => true)
  const config = loaded?.ok ? { ...loaded.value } : undefined
  // It must neither join an election nor publish anything.
  if (config) for (const section of ['ha', 'discovery']) Reflect.deleteProperty(config, section)
  const opened = await openEmbeddedConsole({
    dataDirectory: data,
    mode: 'read-only',
    onlyReads: 'strictly',
    startsNoMember: true,
    ...(config && { config }),
    log: NO_LOG,
    notify: () => undefined,
  })
  const asked = opened.ok ? await ask(opened.value.client).finally(opened.value.release) : opened
  if (!asked.ok) {
    const { message: reason, hint = '' } = asked.error
    const findings = [
      finding('console', 'critical', 'doctor.cannot-open', { reason, hint }),
      ...(await checkDisk(data, Date.now())),
    ]
    return ok({ atMs: Date.now(), isLive: false, findings })
  }
  const stopped: DoctorFinding =
    file === undefined && hasDeclaredClusters(data)
      ? finding('console', 'warning', 'doctor.server-stopped')
      : finding('console', 'unknown', 'doctor.stopped')
  return ok({ ...asked.value, findings: [stopped, ...asked.value.findings] })
}

async function examine(flags: Flags): Promise<Result<DoctorReport>> {
  if (isRemote() && flags.config !== undefined) return { ok: false, error: localOnly('--config') }
  const running = await connectToRunning(flags.data)
  if (running !== null) return running.ok ? ask(running.value).finally(() => running.value.close()) : running
  return existsSync(flags.data)
    ? examineStopped(flags)
    : fail('not-found', `No data directory was found at ${flags.data}.`, 'Specify the data directory with --data DIR.')
}

async function doctor(flags: Flags): Promise<Outcome> {
  const examined = await examine(flags)
  if (!examined.ok) return failed(examined.error)
  const ofFile = flags.config === undefined ? [] : await checkConfig(path.resolve(flags.config))
  // The console may have checked the same file.
  const findings = new Map([...examined.value.findings, ...ofFile].map((each) => [JSON.stringify(each), each]))
  const report = publicDoctorReport({ ...examined.value, findings: [...findings.values()] })
  const rows = report.findings.flatMap(({ status, check, subject, sentence, remedy }) => [
    [status, check, subject === null ? sentence : `${subject}: ${sentence}`],
    ...(remedy === null ? [] : [['', '', `→ ${remedy}`]]),
  ])
  const verdict = report.problems === 0 ? 'No fault was found.' : `Faults found: ${report.problems}.`
  const text = `${formatTable([['STATUS', 'CHECK', 'FINDING'], ...rows])}\n\n${verdict}`
  return printed(text, report.problems === 0 ? EXIT.ok : EXIT.atRisk, report)
}

export const doctorCommand = (): Command =>
  defineCommand({
    name: 'doctor',
    description: 'check this installation, and suggest a fix for each problem',
    run: ({ flags }: Context<Flags>) => doctor(flags),
  })
    .option(
      '--config <file>',
      'also check this configuration file and, if no server is running, its clusters and receivers',
    )
    .addHelpText(
      'after',
      `
Checks the disk, the database, the clock, certificates, secrets, the receivers' last deliveries, and each cluster's
login and grants. It changes nothing, and sends nothing to receivers. On a server it needs the admin role.

Examples:
  $ quorate doctor
  $ quorate doctor --config quorate.yaml --json

Exit codes:
  0  no fault was found
  1  a check found a fault
  2  usage error
  3  the console does not respond
  6  the data directory is missing`,
    )

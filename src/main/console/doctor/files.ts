/** The checks of the disk, the database and the configuration file. They only read. */
import { once } from 'node:events'
import { access, constants, readdir, stat, statfs } from 'node:fs/promises'
import path from 'node:path'
import { Worker } from 'node:worker_threads'
import type { DoctorFinding } from '#contract/doctor'
import { errorCode } from '#core/base'
import { formatMistake, loadConfig } from '#main/config'
import { finding } from './finding'
import type { IntegrityJob } from './integrity-worker'

const MIB = 1024 * 1024
/** A warning needs both little space and a small share, so that neither a small volume nor a huge one raises it. */
const FREE = { criticalBytes: 4 * MIB, warningBytes: 2_048 * MIB, warningShare: 0.1 } as const
const LISTED_MAX = 20
const FUTURE_MS_MIN = 60_000

export async function checkDisk(directory: string, nowMs: number): Promise<DoctorFinding[]> {
  const denied = (file: string, error: unknown): DoctorFinding[] =>
    errorCode(error) === 'ENOENT' && file !== directory
      ? []
      : [finding('disk', 'critical', 'doctor.denied', { file, code: errorCode(error) })]
  try {
    const { bavail, blocks, bsize, files, ffree } = await statfs(directory)
    const bytes = bavail * bsize
    const isLow = bytes < FREE.warningBytes && bavail < blocks * FREE.warningShare
    const status = bytes < FREE.criticalBytes ? 'critical' : isLow ? 'warning' : 'ok'
    const free = `${Math.floor(bytes / MIB).toLocaleString('en')} MiB`
    const found = [finding('disk', status, status === 'ok' ? 'doctor.disk' : 'doctor.disk-low', { directory, free })]
    if (files > 0 && ffree === 0) found.push(finding('disk', 'critical', 'doctor.no-inodes', { directory }))
    await access(directory, constants.R_OK | constants.W_OK)
    let aheadMs = 0
    for (const file of (await readdir(directory)).filter((name) => /\.(json|db|db-wal|log|head)$/.test(name))) {
      const whole = path.join(directory, file)
      try {
        aheadMs = Math.max(aheadMs, Math.round((await stat(whole)).mtimeMs - nowMs))
        await access(whole, constants.R_OK | constants.W_OK)
      } catch (error) {
        found.push(...denied(whole, error))
      }
    }
    if (aheadMs > FUTURE_MS_MIN) found.push(finding('clock', 'warning', 'doctor.clock-behind-files', { aheadMs }))
    return found
  } catch (error) {
    return denied(directory, error)
  }
}

/** The job may name a copy of `file`. */
export async function checkDatabase(file: string, job: IntegrityJob, programs: string): Promise<DoctorFinding> {
  const worker = new Worker(path.resolve(programs, 'integrity-worker.js'), { workerData: job, execArgv: [] })
  const reason = await once(worker, 'message').then(String, errorCode)
  if (reason === 'ok') return finding('database', 'ok', 'doctor.database', { file })
  return reason === 'damaged'
    ? finding('database', 'critical', 'doctor.database-damaged', { file })
    : finding('database', 'unknown', 'doctor.database-unchecked', { file, reason })
}

/** Checks the file as it is now, with the secrets that it refers to. A server may be running on an earlier version. */
export async function checkConfig(file: string): Promise<DoctorFinding[]> {
  const loaded = await loadConfig(file)
  if (loaded.ok) return [finding('configuration', 'ok', 'doctor.config', { file })]
  return loaded.mistakes
    .slice(0, LISTED_MAX)
    .map((each) => finding('configuration', 'critical', 'doctor.config-mistake', { reason: formatMistake(file, each) }))
}

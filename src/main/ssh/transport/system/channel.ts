/** Commands and connections over a connection that another `ssh` holds (ControlPath). Each has a process of its own. */
import { spawn } from 'node:child_process'
import { fail, ok, type Result } from '../../../../core/base'
import type { RemoteProcess } from '../../connection'
import { SSH_LIMITS } from '../../limits'
import { ProcessStream } from './process-stream'

/**
 * Without the shared connection nothing else is tried. No configuration is read again, so none of its commands runs
 * again.
 */
const sharedOnly = (socket: string): readonly string[] => ['-F', 'none', '-S', socket, '-o', 'ProxyCommand=false']

/** What `ssh -v` writes once the server has opened the channel. What follows on standard error is the host's. */
const OPENED = /master session id: \d+\r?\n/

/** Returns `timeout` or `refused` if there is no channel, with what `ssh` said. */
export function openChannel(
  socket: string,
  args: readonly string[],
): Promise<Result<RemoteProcess, 'timeout' | 'refused'>> {
  return new Promise((resolve) => {
    const child = spawn('ssh', [...sharedOnly(socket), '-v', ...args], { stdio: ['pipe', 'pipe', 'pipe'] })
    const stream = new ProcessStream(child)
    let [isOpen, complaints] = [false, '']
    const refuse = (code: 'timeout' | 'refused'): void => {
      clearTimeout(timer)
      stream.destroy()
      resolve(fail(code, complaints.replace(/^(debug1: |OpenSSH_).*\n/gm, '').trim()))
    }
    const timer = setTimeout(() => refuse('timeout'), SSH_LIMITS.channelTimeoutMs)
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      complaints = (complaints + text).slice(-SSH_LIMITS.complaintsCharactersMax)
      const opened = isOpen ? null : OPENED.exec(complaints)
      if (opened === null) return
      isOpen = true
      complaints = complaints.slice(opened.index + opened[0].length)
      clearTimeout(timer)
      resolve(ok({ stream, complaints: () => complaints }))
    })
    child.once('error', () => refuse('refused')).once('close', () => void (isOpen || refuse('refused')))
  })
}

/** Joins a socket file here to one on the host. `ssh -W` knows addresses only. Returns false if that is not allowed. */
export function joinFiles(socket: string, near: string, far: string): Promise<boolean> {
  const child = spawn(
    'ssh',
    [...sharedOnly(socket), '-O', 'forward', '-L', `${near}:${far.replace(/[\\:]/g, String.raw`\$&`)}`, '--', 'host'],
    { stdio: 'ignore', timeout: SSH_LIMITS.channelTimeoutMs },
  )
  return new Promise((resolve) => child.once('error', () => resolve(false)).once('exit', (code) => resolve(code === 0)))
}

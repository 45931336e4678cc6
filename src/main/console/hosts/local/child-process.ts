/**
 * Agents as child processes of plain Node: one line of core/base JSON for each message, over standard input and output.
 */
import { spawn, type ChildProcessByStdio } from 'node:child_process'
import type { Readable, Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { fail, fromJson, ok, toJson } from '../../../../core/base'
import { AGENT_LIMITS } from '../../../../contract/agent'
import { asAgent } from '../../../installed'
import type { ForkAgent, ForkedProcess } from './local-host'

export interface ChildProcessOptions {
  /** The built agent: one file. */
  readonly agentEntry: string
  readonly log: { warn(text: string): void }
}

type Child = ChildProcessByStdio<Writable, Readable, Readable>

const STDERR_CHARACTERS_MAX = 2_000

export function childProcesses({ agentEntry, log }: ChildProcessOptions): ForkAgent {
  return (name) =>
    new Promise((resolve) => {
      // A group of its own: Ctrl+C in the console's terminal is the console's to handle.
      const child = spawn(process.execPath, asAgent(agentEntry), {
        stdio: ['pipe', 'pipe', 'pipe'],
        detached: process.platform !== 'win32',
        windowsHide: true,
        env: agentEnvironment(),
      })
      child.once('error', (error) =>
        resolve(
          fail(
            'start-failed',
            `The process of ${name} could not be started: ${error.message}.`,
            'The system may be out of processes or memory.',
          ),
        ),
      )
      child.once('spawn', () => resolve(ok(overPipes(child, name, log))))
    })
}

/** Only the variables that Node itself needs reach an agent. */
function agentEnvironment(): NodeJS.ProcessEnv {
  const kept = ['PATH', 'HOME', 'LANG', 'TZ', 'TMPDIR', 'SystemRoot', 'TEMP', 'NODE_COMPILE_CACHE']
  return Object.fromEntries(kept.flatMap((key) => (process.env[key] === undefined ? [] : [[key, process.env[key]]])))
}

function overPipes(child: Child, name: string, log: { warn(text: string): void }): ForkedProcess {
  let complaints = ''
  child.stderr.setEncoding('utf8')
  child.stderr.on('data', (text: string) => void (complaints = (complaints + text).slice(-STDERR_CHARACTERS_MAX)))
  // A node that was killed leaves a broken pipe: its exit tells what happened.
  child.stdin.on('error', () => {})
  return {
    pid: child.pid ?? -1,
    listen: (onMessage, onExit) => {
      let hasWarned = false
      // The agent goes on: it may hold a vote, and would say the same again after a restart.
      splitLines(
        child.stdout,
        AGENT_LIMITS.lineBytesMax,
        (line) => onMessage(parseLine(line)),
        () => {
          if (!hasWarned)
            log.warn(`${name} sent a line of more than ${AGENT_LIMITS.lineBytesMax} bytes. Such lines are skipped.`)
          hasWarned = true
        },
      )
      // 'close', not 'exit': the last messages have been read by then.
      child.once('close', (code, signal) => {
        if (code !== 0 && signal === null && complaints)
          log.warn(`${name} ended with exit code ${code}: ${complaints.trim()}`)
        onExit({ code, signal })
      })
    },
    post: (message) => {
      if (child.stdin.writable) child.stdin.write(`${toJson(message)}\n`)
    },
    kill: (signal) => child.kill(signal),
  }
}

function parseLine(line: string): unknown {
  try {
    return fromJson(line)
  } catch {
    return null
  }
}

/** Cuts a stream of UTF-8 into lines and never holds more than one line. A line that is too long is skipped. */
function splitLines(
  stream: Readable,
  lineBytesMax: number,
  onLine: (line: string) => void,
  onTooLong: () => void,
): void {
  const decoder = new StringDecoder('utf8')
  /** Null while a line is skipped. */
  let parts: string[] | null = []
  let length = 0
  stream.on('data', (chunk: Buffer) => {
    const pieces = decoder.write(chunk).split('\n')
    for (const [index, piece] of pieces.entries()) {
      parts?.push(piece)
      length += piece.length
      if (parts !== null && length > lineBytesMax) {
        parts = null
        onTooLong()
      }
      if (index === pieces.length - 1) return
      const line = parts?.join('')
      parts = []
      length = 0
      if (line) onLine(line)
    }
  })
}

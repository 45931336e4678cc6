/** Processes as /proc tells of them. Other systems have none. */
import { readdirSync, readFileSync } from 'node:fs'

interface ProcessEntry {
  readonly pid: number
  readonly parent: number
  readonly command: string
}

function readProcess(pid: string): ProcessEntry[] {
  try {
    const parent = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
    return [
      {
        pid: Number(pid),
        parent: Number(parent),
        command: readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim(),
      },
    ]
  } catch {
    return [] // It ended while it was being read.
  }
}

const processes = (): ProcessEntry[] =>
  process.platform === 'linux'
    ? readdirSync('/proc')
        .filter((name) => /^\d+$/.test(name))
        .flatMap(readProcess)
    : []

export const childrenOf = (pid: number): number[] =>
  processes().flatMap((entry) => (entry.parent === pid ? [entry.pid] : []))

/** A process of Linux and all its descendants, the eldest first. */
export function processTree(pid: number): ProcessEntry[] {
  const all = processes()
  const tree = all.filter((entry) => entry.pid === pid)
  for (const member of tree) tree.push(...all.filter((entry) => entry.parent === member.pid))
  return tree
}

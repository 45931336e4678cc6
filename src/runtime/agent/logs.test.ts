import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { markFolderOf, type NodeStart } from '../../contract/agent'
import { closeLogs, openLogs } from './logs'

/** A node that has run twice and has written to each of its logs both times. `putBack` restores a part of its folder as it was in between. */
async function stoppedNode(kind: Partial<NodeStart>) {
  const parent = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-logs-'))
  onTestFinished(() => { fs.rmSync(parent, { recursive: true }) })
  const [directory, older] = [path.join(parent, 'n1'), path.join(parent, 'older')]
  const start = async (hasLived = true): Promise<string> => {
    const opened = await openLogs({
      kind: 'start-node', clusterId: 'c', nodeId: 'n1', directory, credentialsFile: '', hasLived, listen: { host: '::1', port: 1 }, members: [], protocol: 'raft',
      options: {}, forced: null, keys: null, timing: { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 }, ...kind,
    }, () => 0, () => undefined)
    if (!opened.ok) return `${opened.error.code}: ${opened.error.message}`
    for (const { wal } of opened.value.fixed.values()) await new Promise((durable) => { wal.append([{ type: 1, payload: new Uint8Array(1) }], durable) })
    await closeLogs(opened.value)
    return 'starts'
  }
  await start(false)
  fs.cpSync(directory, older, { recursive: true })
  await start()
  const putBack = (name: string): void => {
    fs.rmSync(path.join(directory, name), { recursive: true })
    fs.cpSync(path.join(older, name), path.join(directory, name), { recursive: true })
  }
  return { start, putBack, marks: markFolderOf(directory) }
}

test.each(['voter', 'witness'] as const)('a %s does not start on an older copy of its configuration log, unless it has no marks', async (member) => {
  const { start, putBack, marks } = await stoppedNode({ protocol: 'chain', members: [{ nodeId: 'n1', host: '::1', port: 1, member }] })
  putBack('configuration')
  expect(await start()).toMatch(/^corrupt: .*older copy.*configuration/)
  fs.rmSync(marks, { recursive: true })
  expect(await start()).toBe('starts')
})

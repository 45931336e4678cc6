import { Duplex } from 'node:stream'
import { expect, test } from 'vitest'
import { fail, ok } from '#core/base'
import { runCommand } from './container-commands'
import { BESIDE_SERVER, IN_PLACE_OF_SERVER, MEMBER_RUNS } from './place'

const SERVICE = { host: 'h', stop: 'stop db', start: 'start db' }
const ANONYMOUS = 'a'.repeat(64)

/** A daemon that notes what changes, and on which every script ends with `exitCode`, or with its container if null. */
function daemonWith(status, { exitCode = 0, workshops = [] } = {}) {
  const member = {
    ...{ id: 'member', project: 'shop', name: 'db', status, imageId: 'sha256:1', user: '999', stopSeconds: 0 },
    environment: new Map([['PASSWORD', 'sesame']]),
    mounts: [{ Name: ANONYMOUS, Source: '/v', Destination: '/data', RW: true }],
    ...{ service: 'db', containerName: 'shop-db-1', hostname: 'member' },
    networks: [{ name: 'net', IPAddress: '172.18.0.2', Aliases: [] }],
  }
  const seen = { paths: [], bodies: [], input: '' }
  const client = {
    async get(path) {
      if (path.startsWith('/exec')) return ok({ ExitCode: exitCode === null ? 137 : 0 })
      const Aliases = seen.bodies.findLast((each) => each?.EndpointConfig)?.EndpointConfig.Aliases ?? []
      return ok(path.includes('?') ? workshops : { id: 'workshop', networks: [{ name: 'net', Aliases }] })
    },
    async send({ path, body }) {
      const short = path.replace('/containers/', '').replace(/quorate_\w+/, 'workshop')
      if (short === 'workshop/exec' && !seen.paths.includes('workshop/start'))
        return fail('bad-answer', 'No such container')
      seen.paths.push(short)
      seen.bodies.push(body)
      return ok({ Id: '1' })
    },
    async hijack() {
      const socket = new Duplex({
        read() {},
        write(chunk, _encoding, done) {
          seen.input += chunk
          const end = `\nquorate-ended ${exitCode}\n`
          if (exitCode !== null) socket.push(Buffer.from([1, 0, 0, 0, 0, 0, 0, end.length, ...Buffer.from(end)]))
          socket.push(null)
          done()
        },
      })
      return ok(socket)
    },
  }
  const project = { client, find: async () => ok(member), lastRunning: new Map() }
  return { seen, run: (script) => runCommand(project, 'db', SERVICE, { script, signal: new AbortController().signal }) }
}

test('a stop and a start need no shell', async () => {
  const { seen, run } = daemonWith('running')
  for (const script of ['true', SERVICE.stop, SERVICE.start]) await run(script)
  expect(seen.paths).toEqual(['member/stop?t=45', 'member/start'])
})

test('file work gets the image, user and volumes, but no password, and cannot take a volume with it', async () => {
  const { seen, run } = daemonWith('restarting')
  await run('ls')
  expect(seen.paths).toEqual(['create?name=workshop', 'workshop/start', 'workshop/exec'])
  expect(seen.bodies[0]).toMatchObject({ Image: 'sha256:1', Env: [], HostConfig: { VolumesFrom: ['member'] } })
  expect(seen.bodies[0].HostConfig.Binds).toContain(`${ANONYMOUS}:/data:rw`)
  expect(seen.bodies[2].User).toBe('999')
  expect(seen.input).toContain(`${MEMBER_RUNS}=yes`)
})

test.each([
  ['running', `${BESIDE_SERVER}\nls`, 0, 'member/exec'],
  ['exited', `${BESIDE_SERVER}\nls`, 0, 'workshop/exec'],
  ['exited', `check || exit\n${SERVICE.start}`, 0, 'member/start'],
  ['exited', `check || exit\n${SERVICE.start}`, 1, 'workshop/exec'],
])('%s: %j with exit code %i ends with %s', async (status, script, exitCode, last) => {
  const { seen, run } = daemonWith(status, { exitCode })
  expect(await run(script)).toMatchObject({ exitCode })
  expect(seen.paths.at(-1)).toBe(last)
})

test('the outcome of a script that died with its container is unknown', async () => {
  await expect(daemonWith('exited', { exitCode: null }).run('ls')).rejects.toThrow('exited while')
})

test('a temporary container gives the member its address back', async () => {
  const NetworkSettings = { Networks: { net: { IPAddress: '172.18.0.2' } } }
  const { seen, run } = daemonWith('exited', {
    workshops: [{ Labels: { 'dev.quorate.temporary': 'files' }, NetworkSettings }],
  })
  await run(SERVICE.start)
  expect(seen.paths).toEqual(['/networks/net/disconnect', 'member/start', '/networks/net/connect'])
})

test('a workshop has the names of a member only while that is stopped', async () => {
  const { seen, run } = daemonWith('exited')
  for (const script of [IN_PLACE_OF_SERVER, IN_PLACE_OF_SERVER, SERVICE.start]) await run(script)
  expect(seen.bodies.flatMap((each) => each?.EndpointConfig ?? [])).toEqual([
    { Aliases: ['db', 'shop-db-1'] },
    { Aliases: [] },
  ])
  expect(await daemonWith('running').run(IN_PLACE_OF_SERVER)).toMatchObject({ exitCode: 1 })
})

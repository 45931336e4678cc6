import { expect, test } from 'vitest'
import { readLaunch } from './launch'

const read = (script, mounts = [{ path: '/data', kind: 'own' }]) =>
  readLaunch({ script, environment: new Map(), workingDirectory: '/data' }, mounts)

test('the options hold no password', () => {
  const launch = read('sh -c redis-server --requirepass sesame --masterauth "sesame" --slaveof a 6379 --appendonly yes')
  expect(JSON.stringify(launch)).not.toContain('sesame')
  expect(launch.options).toBe('redis-server --requirepass --masterauth --slaveof a 6379 --appendonly yes')
  expect(launch.role).toMatchObject({ source: 'a', setting: '--slaveof a 6379' })
})

test.each([
  ['redis-server', null],
  ['redis-server redis.conf', undefined],
  ['redis-server redis.conf --replicaof a 6379', 'a'],
  ['redis-server /etc/redis.conf', ''],
  ['sh -c cp /template /data/redis.conf && redis-server /data/redis.conf', ''],
  ['redis-server --cluster-enabled yes', undefined],
  ['sh -c echo "sentinel monitor m a 6379 2" >/s.conf; redis-sentinel /s.conf', 'a'],
  ['sh -c [ -f s.conf ] || cp /template s.conf; redis-server s.conf --sentinel', undefined],
])('%s fixes the source %s', (script, source) => {
  expect(read(script).role?.source).toBe(source)
})

test('a file that several servers share keeps the role of none', () => {
  expect(read('redis-server /conf/redis.conf', [{ path: '/conf', kind: 'shared' }]).role).toBeDefined()
})

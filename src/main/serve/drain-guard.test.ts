import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { Eviction, Verdict } from '#console/maintenance/drain-guard'
import { serveDrainGuard } from './drain-guard'

const REQUEST = {
  uid: 'u1',
  resource: { group: '', version: 'v1', resource: 'pods' },
  subResource: 'eviction',
  namespace: 'shop',
  name: 'etcd-1',
  userInfo: { username: 'kim' },
  object: { kind: 'Eviction', deleteOptions: {} },
  oldObject: null,
  dryRun: false,
}
const reviewOf = (more: object = {}): string =>
  JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request: { ...REQUEST, ...more } })

async function post(body: string, verdict: Verdict = { isAllowed: true, text: 'Yes.' }) {
  const asked: Eviction[] = []
  const review = (eviction: Eviction): Promise<Verdict> => Promise.resolve((asked.push(eviction), verdict))
  const server = createServer((request, response) => void serveDrainGuard(request, response, 'prod', review))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, { method: 'POST', body })
  return { asked, status: response.status, ...((await response.json()) as { response?: unknown }) }
}

test('a refusal is a review that carries 429 and the sentence', async () => {
  expect(await post(reviewOf(), { isAllowed: false, text: 'No.' })).toMatchObject({
    asked: [{ context: 'prod', namespace: 'shop', name: 'etcd-1', user: 'kim', isDryRun: false }],
    status: 200,
    kind: 'AdmissionReview',
    response: { uid: 'u1', allowed: false, status: { code: 429, message: 'No.' } },
  })
})

test.each([{ dryRun: true }, { object: { deleteOptions: { dryRun: ['All'] } } }])('%j is a dry run', async (more) => {
  expect(await post(reviewOf(more))).toMatchObject({ asked: [{ isDryRun: true }], response: { warnings: ['Yes.'] } })
})

test('what is no eviction passes', async () => {
  expect(await post(reviewOf({ subResource: undefined }))).toMatchObject({ asked: [], response: { allowed: true } })
})

test.each([
  [400, ''],
  [400, '[1'],
  [400, reviewOf({ name: 7 })],
  [413, reviewOf({ padding: 'x'.repeat(70_000) })],
])('a body that is no review gets %i', async (status, body) => {
  expect(await post(body)).toMatchObject({ asked: [], status })
})

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { DrainGuardSetup } from '#contract/drain-guard'
import { formatManifest, manifestOf, type ManifestFlags } from './command'

const PROD = { context: 'prod', namespaces: ['no', 'shop'], path: './drain-guard/KEY' }
const SETUP: DrainGuardSetup = { serverUrl: 'https://ops.example/quorate/', contexts: [PROD] }

async function textOf(setup: Partial<DrainGuardSetup>, flags: Partial<ManifestFlags> = {}, context?: string) {
  const manifest = await manifestOf({ ...SETUP, ...setup }, context, { failurePolicy: 'Ignore', ...flags })
  return manifest.ok ? formatManifest(manifest.value) : `${manifest.error.message} ${manifest.error.hint ?? ''}`
}

test('it selects the namespaces with clusters, and the address under the base path', async () => {
  const text = await textOf({})
  expect(text).toContain('url: https://ops.example/quorate/drain-guard/KEY\n')
  expect(text).toMatch(/values:\n +- "no"\n +- shop\n +failurePolicy: Ignore/)
  expect(text.match(/^kind: Role$/gm)).toHaveLength(2)
  expect(text).not.toMatch(/objectSelector|[&*]a\d/)
})

test('the rights can be printed before anything is attached', async () => {
  const text = await textOf({ serverUrl: null, contexts: [] }, { only: 'rbac', namespace: ['shop'] })
  expect(text).toMatch(/kind: RoleBinding\nmetadata:\n {2}name: quorate\n {2}namespace: shop/)
  expect(text).not.toContain('Webhook')
})

test('a key in the file of the authority is left out', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const pem = (kind: string): string => `-----BEGIN ${kind}-----\nAAAA\n-----END ${kind}-----\n`
  const caFile = path.join(folder, 'both.pem')
  writeFileSync(caFile, pem('PRIVATE KEY') + pem('CERTIFICATE'))
  expect(await textOf({}, { caFile })).toContain(`caBundle: ${Buffer.from(pem('CERTIFICATE')).toString('base64')}\n`)
})

test.each<[Partial<DrainGuardSetup>, string | undefined, string]>([
  [{ contexts: [] }, undefined, '--only rbac --namespace'],
  [{}, 'staging', 'the context staging. Specify one of: prod.'],
  [{ contexts: [PROD, { ...PROD, context: 'test' }] }, undefined, 'several contexts. Specify one of: prod, test.'],
  [{ contexts: [{ ...PROD, path: null }] }, undefined, 'The drain guard is off'],
  [{ serverUrl: 'http://127.0.0.1:1/' }, undefined, 'only over HTTPS'],
])('a setup that cannot work gets a remedy (%#)', async (setup, context, said) => {
  expect(await textOf(setup, {}, context)).toContain(said)
})

test('a server in a pod is reached by its Service', async () => {
  const serverUrl = 'https://quorate.ops.svc.cluster.local:8443/'
  expect(await textOf({ serverUrl })).toContain('Specify --service')
  expect(await textOf({ serverUrl }, { service: { namespace: 'ops', name: 'quorate', port: 8443 } })).toMatch(
    /service:\n +namespace: ops\n +name: quorate\n +port: 8443\n +path: \/drain-guard\/4b4559\n/,
  )
})

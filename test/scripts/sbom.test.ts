import { expect, test } from 'vitest'
import { sbomOf } from '#scripts/package/sbom.mjs'

test("lists each package once, and no heading of a licence's own text", () => {
  const licences = '## @a/b - 1.0.0 (MIT OR ISC)\n\n## Terms - 2\n## c - 2.0.0-rc.1\n## @a/b - 1.0.0 (MIT OR ISC)\n'
  expect(JSON.parse(sbomOf({ name: 'quorate', version: '1.0.0' }, licences, { d: '3.0.0' }))).toMatchObject({
    components: [
      { purl: 'pkg:npm/%40a/b@1.0.0', licenses: [{ expression: 'MIT OR ISC' }] },
      { purl: 'pkg:npm/c@2.0.0-rc.1' },
      { purl: 'pkg:npm/d@3.0.0' },
    ],
  })
})

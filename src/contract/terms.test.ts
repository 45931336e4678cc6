import { expect, test } from 'vitest'
import { renderMessage } from '#core/observe'
import { standbyTermOf } from './engines'

test('an engine with replicas has no standbys, but a member keeps its name', () => {
  const standbyTerm = standbyTermOf({ roles: { replica: { en: 'Replica | Replicas', 'zh-CN': '从节点' } } })
  const awaited = { key: 'margin.standbys.awaited', parameters: { count: 2, names: 'a standby' } }
  expect(renderMessage(awaited, {}, { standbyTerm })).toBe(
    '2 replicas are following; every commit waits for a standby.',
  )
  const none = { key: 'margin.standbys.none', parameters: {} }
  expect(renderMessage(none, {}, { standbyTerm, language: 'zh-CN' })).toBe('它没有从节点。')
  expect(renderMessage(none, {}, { standbyTerm: standbyTermOf({}) })).toBe('The primary has no standby.')
})

import { expect, test } from 'vitest'
import { inTermsOf } from './engines'

test('an engine with replicas has no standbys, but a member keeps its name', () => {
  const terms = { roles: { replica: { en: 'Replica | Replicas', 'zh-CN': '从节点' } } }
  const text = 'standby leads. 2 standbys follow; the standby-1 and a standby.example wait. It has no standby.'
  expect(inTermsOf(terms, text)).toBe(
    'standby leads. 2 replicas follow; the standby-1 and a standby.example wait. It has no replica.',
  )
  expect(inTermsOf(terms, '它没有备库。')).toBe('它没有从节点。')
  expect(inTermsOf({}, text)).toBe(text)
})

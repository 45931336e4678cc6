import { mount } from '@vue/test-utils'
import { describe, expect, it } from 'vitest'
import { nextTick } from 'vue'
import { t } from '#core/base'
import { LoadingState } from '../../ui'
import { findLabel, labelIn } from '../../ui/i18n'
import { setLanguage, systemLanguage } from './index'

describe('the language of the system', () => {
  it('is Chinese for any kind of Chinese', () => expect(systemLanguage(['zh-TW', 'en'])).toBe('zh-CN'))
  it('is English where nothing else is known', () => expect(systemLanguage(['fr-FR', 'de'])).toBe('en'))
  it('is the first one that is known', () => expect(systemLanguage(['fr', 'zh', 'en'])).toBe('zh-CN'))
})

describe('a label', () => {
  const LABELS = { loading: t`Loading` }

  it('follows a change of language, in a template and in a table', async () => {
    const shown = mount(LoadingState)
    expect([shown.attributes('aria-label'), labelIn(LABELS, 'loading')]).toEqual(['Loading', 'Loading'])
    await setLanguage('zh-CN')
    await nextTick()
    expect([shown.attributes('aria-label'), labelIn(LABELS, 'loading')]).toEqual(['正在加载', '正在加载'])
  })

  it.each(['novel', 'constructor'])('is the code itself for %s, which the table lacks', (code) => {
    expect(findLabel(LABELS, code)).toBeUndefined()
    expect(labelIn(LABELS, code as 'loading')).toBe(code)
  })
})

import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { defineComponent, h } from 'vue'
import { localize } from '#core/base'
import { useFailureFormatter } from '../../composables'
import { FailureNotice } from '../../ui'
import { setLanguage } from './index'

const failure = {
  code: 'port-in-use',
  message: 'Port 2379 on 127.0.0.1 is held by process 12.',
  hint: 'End that process.',
}

async function shown(language: 'en' | 'zh-CN', given = failure): Promise<ReturnType<typeof mount>> {
  await setLanguage(language)
  const told = defineComponent(() => {
    const tell = useFailureFormatter()
    return () => h(FailureNotice, { words: tell(given) })
  })
  return mount(told)
}

it('has the words of the service in English', async () => {
  const notice = await shown('en')
  expect(notice.text()).toContain('Port 2379 on 127.0.0.1 is held by process 12.')
  expect(notice.text()).toContain('End that process.')
  expect(notice.find('[lang]').exists()).toBe(false)
})
it('is translated with its facts', async () => {
  const notice = await shown('zh-CN', {
    ...failure,
    ...localize({
      message: { en: 'Port 80 cannot be opened (EACCES).', 'zh-CN': '无法打开端口 80（EACCES）。' },
      hint: { en: 'Choose another port.', 'zh-CN': '请选择其他端口。' },
    }),
  })
  expect(notice.find('strong').text()).toBe('无法打开端口 80（没有权限）。')
  expect(notice.text()).toContain('请选择其他端口。')
})
it('is told in Chinese by its code if it has no translation, with the facts in English beside it', async () => {
  const notice = await shown('zh-CN')
  expect(notice.find('strong').text()).toBe('所需的端口已被占用。')
  expect(notice.get('[lang=en]').text()).toBe('Port 2379 on 127.0.0.1 is held by process 12.')
})
it('keeps English to itself where it has no facts, and all of it where the code is not known', async () => {
  expect(
    (await shown('zh-CN', { ...failure, code: 'not-running', message: 'The cluster rests.' }))
      .find('[lang=en]')
      .exists(),
  ).toBe(false)
  expect((await shown('zh-CN', { ...failure, code: 'novel' })).get('[lang=en]').text()).toContain('End that process.')
})

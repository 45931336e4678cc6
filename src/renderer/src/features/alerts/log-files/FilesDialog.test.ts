import { DOMWrapper, flushPromises, mount } from '@vue/test-utils'
import { createPinia } from 'pinia'
import { expect, it, onTestFinished } from 'vitest'
import { h, shallowRef, type App } from 'vue'
import type { LogFilesReport, ReadFile } from '#contract/log-files'
import { ok } from '#core/base'
import { provideConsole } from '#renderer/composables'
import { useLogFiles } from '#renderer/composables/incidents/log-files'
import { UiRoot } from '#renderer/ui'
import FilesDialog from './FilesDialog.vue'

const FILE: ReadFile = {
  file: 'a.log',
  member: 'a',
  detectedMember: 'a',
  program: 'postgres',
  zone: 'UTC',
  zoneSource: 'assumed',
}

it('lists and corrects the files of a report that arrives while it is open', async () => {
  const report = shallowRef<LogFilesReport | null>(null)
  const client = { call: async () => ok([]) } as unknown as Parameters<typeof provideConsole>[1]
  const wrapper = mount(UiRoot, {
    slots: { default: () => h(FilesDialog, { report: report.value }) },
    attachTo: document.body,
    global: { plugins: [createPinia(), (app: App) => provideConsole(app, client)] },
  })
  onTestFinished(() => wrapper.unmount())
  await flushPromises()

  report.value = { files: [FILE], skipped: [{ file: 'core.bin', reason: 'binary' }] } as unknown as LogFilesReport
  await flushPromises()
  const body = new DOMWrapper(document.body)
  expect(body.text()).toContain('core.bin')
  await body.get('input[placeholder="a"]').setValue('alpha')
  await body.get('form').trigger('submit')
  await flushPromises()
  expect(useLogFiles().corrections).toMatchObject([{ of: 'a', member: 'alpha' }])
})

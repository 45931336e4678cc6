<script setup lang="ts">
/** Lists the Compose projects, and the containers without one. The daemon is contacted only on request. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { ok } from '#core/base'
import { useConsole, useRequest } from '../../composables'
import { Button } from '../../ui'
import FailureAdvice from './FailureAdvice.vue'

const props = defineProps<{ via?: string | undefined; sshConfig?: string | undefined }>()
const emit = defineEmits<{ pick: [address: string] }>()
const { t } = useI18n()
const client = useConsole()
const route = computed(() =>
  props.via ? { via: props.via, ...(props.sshConfig && { sshConfig: props.sshConfig }) } : {},
)
const { run, busy, failure, value } = useRequest(async (signal) => {
  const asked = route.value
  const listed = await client.call('containers.list', asked, { signal })
  return listed.ok ? ok({ asked, groups: listed.value }) : listed
})
/** Null until the current host has been listed. */
const rows = computed(() =>
  value.value?.asked === route.value
    ? value.value.groups.map(({ containers, ...group }) => ({
        ...group,
        running: containers.filter(({ isRunning }) => isRunning).length,
        total: containers.length,
        images: [...new Set(containers.map(({ image }) => image.replace(/@.*/, '')))].join(' · '),
      }))
    : null,
)
</script>

<template>
  <section class="q-stack tight" :aria-label="t('composePicker.title')">
    <p class="q-row">
      <Button :busy="busy" @press="run()">{{ t('composePicker.list') }}</Button>
      <small>{{ via ? t('composePicker.onHost', { host: via }) : t('composePicker.here') }}</small>
    </p>
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
    <p v-else-if="rows?.length === 0" role="status">{{ t('composePicker.none') }}</p>
    <ul v-else-if="rows" class="q-divided">
      <li v-for="{ address, name, kind, running, total, images } of rows" :key="address">
        <div>
          <strong>{{ name }}</strong>
          {{ t(`composePicker.kinds.${kind}`) }} · {{ t('composePicker.running', { running, total }) }}
          <small class="mono">{{ images }}</small>
        </div>
        <Button size="s" :aria-label="t('composePicker.attach', { name })" @press="emit('pick', address)">{{
          t('attach.attach')
        }}</Button>
      </li>
    </ul>
  </section>
</template>

<style scoped>
ul {
  max-height: 320px;
  overflow: auto;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
li {
  display: grid;
  grid-template-columns: 1fr auto;
  align-items: center;
  gap: var(--space-3);
  padding: var(--space-2) var(--space-3);
  overflow-wrap: anywhere;
}
li strong {
  margin-inline-end: var(--space-2);
}
li small {
  display: block;
}
</style>

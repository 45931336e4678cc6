<script setup lang="ts">
/** The certificate that a member shows in place of the trusted one, and the button that accepts it. */
import { useI18n } from 'vue-i18n'
import type { TlsChange } from '#core/observation'
import { useAccess, useConsole, useRequest, useToasts } from '../../composables'
import FailureAdvice from '../../components/engines/FailureAdvice.vue'
import { Button, Notice } from '../../ui'

const props = defineProps<{ clusterId: string; name: string; change: TlsChange }>()
const access = useAccess()
const { t } = useI18n()
const client = useConsole()
const toasts = useToasts()
const {
  run: trust,
  busy,
  failure,
} = useRequest(async (_signal, fingerprint: string) => {
  const { clusterId, name, change } = props
  const result = await client.call('engines.trust', { clusterId, endpoint: change.endpoint, fingerprint })
  if (result.ok) toasts.show(t('attach.tlsChange.trusted', { name }))
  return result
})
</script>

<template>
  <div class="change">
    <Notice severity="warning">{{
      t(`attach.tlsChange.${change.after ? (change.isUnproven ? 'unproven' : 'changed') : 'withdrawn'}`)
    }}</Notice>
    <dl>
      <template v-for="side in ['before', 'after'] as const" :key="side">
        <template v-if="change[side]">
          <dt>{{ t(`attach.tlsChange.${side}`) }}</dt>
          <dd>{{ change[side].issuer }}<code>{{ change[side].fingerprint }}</code></dd>
        </template>
      </template>
    </dl>
    <Button
      v-if="change.after && access.canAll('admin')"
      size="s"
      :busy="busy"
      @press="trust(change.after.fingerprint)"
      >{{ t('attach.tlsChange.trust') }}</Button
    >
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
  </div>
</template>

<style scoped>
.change {
  display: grid;
  justify-items: start;
  gap: var(--space-2);
}
dl,
dd {
  margin: 0;
  overflow-wrap: anywhere;
}
dt {
  font-weight: 600;
}
dd + dt {
  margin-top: var(--space-2);
}
code {
  display: block;
  /* Eleven bytes, so that none is split. */
  max-width: 33.5ch;
}
</style>

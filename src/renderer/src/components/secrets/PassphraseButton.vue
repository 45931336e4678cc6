<script setup lang="ts">
/** Offers the next step for the passphrase. Shows nothing where the system's store or an explicit key is in use. */
import { defineAsyncComponent, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useAccess, useSystem } from '../../composables'
import { Button } from '../../ui'

const LABELS = { unset: 'passwords.set', locked: 'passwords.unlock', unlocked: 'passwords.change' }
const PassphraseDialog = defineAsyncComponent(() => import('./PassphraseDialog.vue'))
const { t } = useI18n()
const access = useAccess()
const system = useSystem()
const isOpen = ref(false)
</script>

<template>
  <Button v-if="system.status?.passphrase && access.canAll('admin')" size="s" @press="isOpen = true">{{
    t(LABELS[system.status.passphrase])
  }}</Button>
  <PassphraseDialog v-if="isOpen" @close="isOpen = false" />
</template>

<script setup lang="ts">
/** Asks an administrator for the passphrase at once, and stays as a banner until it is given. */
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import PassphraseDialog from '../../components/secrets/PassphraseDialog.vue'
import { useAccess } from '../../composables'
import { Button, Notice } from '../../ui'

const { t } = useI18n()
const access = useAccess()
const isOpen = ref(access.canAll('admin'))
</script>

<template>
  <Notice band severity="warning">
    {{ t('passwords.locked') }}
    <template v-if="access.canAll('admin')" #actions>
      <Button size="s" variant="primary" @press="isOpen = true">{{ t('passwords.unlock') }}</Button>
    </template>
  </Notice>
  <PassphraseDialog v-if="isOpen" @close="isOpen = false" />
</template>

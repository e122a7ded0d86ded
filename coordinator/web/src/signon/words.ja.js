// SPDX-License-Identifier: MIT
export default {
  sign_on: 'シングルサインオンでログイン',
};

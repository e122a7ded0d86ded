// SPDX-License-Identifier: MIT
export default {
  page_not_loaded: 'このページを読み込めませんでした',
  reload: '再読み込み',
};

import { render } from 'preact';
import { shareCredentials } from './core/new-tab.js';
import { App } from './frame/app.js';
import { html } from './parts/html.js';

await shareCredentials();
render(html`<${App} />`, document.body);

import { render } from 'preact';
import { App } from './frame/app.js';
import { html } from './parts/html.js';

render(html`<${App} />`, document.body);
